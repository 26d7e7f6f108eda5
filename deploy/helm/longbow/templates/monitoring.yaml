{{- /* The ServiceMonitor and alerts for the Prometheus operator, and the dashboard for Grafana's sidecar. */ -}}
{{- $name := include "longbow.fullname" . -}}
{{- with .Values.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "longbow.metadata" (dict "root" $ "name" $name "labels" .labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "longbow.selectorLabels" $ | nindent 6 }}
      app.kubernetes.io/component: metrics
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .interval }}
      scrapeTimeout: {{ .scrapeTimeout }}
---
{{- end }}
{{- end }}
{{- with .Values.prometheusRule }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "longbow.metadata" (dict "root" $ "name" $name "labels" .labels) | nindent 2 }}
spec:
  groups:
    {{- toYaml (concat ($.Files.Get "files/rules.yml" | fromYaml).groups .groups) | nindent 4 }}
---
{{- end }}
{{- end }}
{{- with .Values.dashboard }}
{{- if .enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "longbow.metadata" (dict "root" $ "name" (printf "%s-dashboard" $name) "labels" .labels "annotations" .annotations) | nindent 2 }}
data:
  longbow-mesh.json: |-
    {{- .json | default ($.Files.Get "files/longbow-mesh.json") | required "dashboard.json: this chart contains no default dashboard" | nindent 4 }}
{{- end }}
{{- end }}
