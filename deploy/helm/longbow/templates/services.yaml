{{- /* The headless Service that names the members, and one Service each for status, metrics and an embedded service. */ -}}
{{- $name := include "longbow.fullname" . -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "longbow.metadata" (dict "root" . "name" $name "component" "gossip") | nindent 2 }}
spec:
  clusterIP: None
  {{- /* Readiness depends on joining, so members must be discoverable before they are ready. */}}
  publishNotReadyAddresses: true
  selector:
    {{- include "longbow.selectorLabels" . | nindent 4 }}
  {{- with include "longbow.gossipPorts" (dict "root" . "key" "port") }}
  ports:
    {{- trim . | nindent 4 }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "longbow.metadata" (dict "root" . "name" (printf "%s-meta" $name) "component" "meta") | nindent 2 }}
spec:
  selector:
    {{- include "longbow.selectorLabels" . | nindent 4 }}
  ports:
    - name: meta
      port: {{ .Values.ports.meta }}
      targetPort: meta
      protocol: TCP
      appProtocol: kubernetes.io/h2c
---
apiVersion: v1
kind: Service
metadata:
  {{- include "longbow.metadata" (dict "root" . "name" (printf "%s-metrics" $name) "component" "metrics") | nindent 2 }}
spec:
  {{- /* Unready members must be scraped too. */}}
  publishNotReadyAddresses: true
  selector:
    {{- include "longbow.selectorLabels" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.ports.metrics }}
      targetPort: metrics
      protocol: TCP
      appProtocol: http
{{- if .Values.embedded }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "longbow.metadata" (dict "root" . "name" (printf "%s-data" $name) "component" "data") | nindent 2 }}
spec:
  selector:
    {{- include "longbow.selectorLabels" . | nindent 4 }}
  ports:
    - name: data
      port: {{ .Values.ports.data }}
      targetPort: data
      protocol: TCP
{{- end }}
