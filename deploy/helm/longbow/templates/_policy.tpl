{{- /* Parts of the NetworkPolicy and of the access to the API server. */ -}}

{{- /* Labels of the `helm test` pod. They omit the mesh label, so that it is not discovered as a peer. */ -}}
{{- define "longbow.testLabels" -}}
app.kubernetes.io/name: longbow-test
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- /* In another namespace, the Role's name is prefixed with the release's namespace. */ -}}
{{- define "longbow.roleName" -}}
{{- $name := include "longbow.fullname" . -}}
{{- ternary $name (printf "%s-%s" .Release.Namespace $name) (eq (include "longbow.peerNamespace" .) .Release.Namespace) -}}
{{- end -}}

{{- define "longbow.gossipPolicyPorts" -}}
- protocol: UDP
  port: {{ .Values.gossip.port }}
{{- if .Values.gossip.streams }}
- protocol: TCP
  port: {{ .Values.gossip.port }}
{{- end }}
{{- end -}}

{{- /* Egress to peers, their status API (for `doctor`) and embedded service, DNS, the API server, and any extra rules. */ -}}
{{- define "longbow.egressRules" -}}
{{- $egress := .root.Values.networkPolicy.egress -}}
{{- with .root -}}
{{- if .Values.gossip.enabled -}}
- to:
    {{- toYaml $.peers | nindent 4 }}
  ports:
    {{- include "longbow.gossipPolicyPorts" . | nindent 4 }}
    - protocol: TCP
      port: {{ .Values.ports.meta }}
    {{- if and .Values.embedded .Values.networkPolicy.data.enabled }}
    - protocol: TCP
      port: {{ .Values.ports.data }}
    {{- end }}
{{- end }}
- ports:
    {{- range $egress.dns.ports }}
    - protocol: UDP
      port: {{ . }}
    - protocol: TCP
      port: {{ . }}
    {{- end }}
  {{- with $egress.dns.to }}
  to:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- if include "longbow.usesKubernetes" . }}
- ports:
    {{- range $egress.api.ports }}
    - protocol: TCP
      port: {{ . }}
    {{- end }}
  {{- with $egress.api.to }}
  to:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- with $egress.extra }}
{{ toYaml . }}
{{- end }}
{{- end -}}
{{- end -}}
