{{- /* Merges extraEnv with the variables of the chart. */ -}}

{{- define "longbow.environment" -}}
{{- $variables := concat (include "longbow.chartVariables" . | fromYamlArray) (.Values.extraEnv | default list | deepCopy) -}}
{{- /* Duplicates that are installed stay, because a client-side upgrade that removes one entry deletes both. */ -}}
{{- if and (include "longbow.hasDuplicates" $variables) (include "longbow.runsWithDuplicates" .) -}}
{{- toYaml $variables -}}
{{- else -}}
{{- include "longbow.mergeVariables" $variables -}}
{{- end -}}
{{- end -}}

{{- /* "true" if a list of variables has a name twice, otherwise empty. */ -}}
{{- define "longbow.hasDuplicates" -}}
{{- $names := list -}}
{{- range . }}{{ $names = append $names .name }}{{ end -}}
{{- if ne (len $names) (len (uniq $names)) }}true{{ end -}}
{{- end -}}

{{- define "longbow.runsWithDuplicates" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "longbow.fullname" .) -}}
{{- include "longbow.hasDuplicates" (first .spec.template.spec.containers).env -}}
{{- end -}}
{{- end -}}

{{- /* Lists each name once, because server-side apply rejects duplicates. The last definition wins. */ -}}
{{- define "longbow.mergeVariables" -}}
{{- $unlisted := dict -}}
{{- range $index, $variable := . -}}
{{- /* A variable can refer to the one that it overrides, which is then listed under another name. */ -}}
{{- if and (hasKey $unlisted .name) (kindIs "string" .value) -}}
{{- $alias := printf "OVERRIDDEN_%d_%s" $index .name -}}
{{- $_ := set $unlisted $alias (merge (dict "name" $alias) (get $unlisted .name)) -}}
{{- $_ := set $variable "value" (replace (printf "$(%s)" .name) (printf "$(%s)" $alias) .value) -}}
{{- end -}}
{{- $_ := set $unlisted .name $variable -}}
{{- end -}}
{{- range . -}}
{{- include "longbow.listVariable" (dict "name" .name "unlisted" $unlisted) -}}
{{- end -}}
{{- end -}}

{{- /*
Lists a variable after those that it refers to, because Kubernetes expands $(NAME) only from earlier entries. Nothing
else moves, since a new order restarts the pods.
*/ -}}
{{- define "longbow.listVariable" -}}
{{- with get .unlisted .name -}}
{{- $_ := unset $.unlisted .name -}}
{{- /* $$ is an escaped dollar sign. */ -}}
{{- range regexFindAll `\$\([^)]+\)` (toString .value | replace "$$" "") -1 -}}
{{- include "longbow.listVariable" (dict "name" (trimAll "$()" .) "unlisted" $.unlisted) -}}
{{- end }}
{{ toYaml (list (omit . "value")) }}
{{- if hasKey . "value" }}
  value: {{ toRawJson .value }}
{{- end -}}
{{- end -}}
{{- end -}}
