{{/* Objects are named after the release. A StatefulSet's name may have 52 characters, a Service's no dot. */}}
{{- define "overtime.name" -}}
{{ .Release.Name | replace "." "-" | trunc 52 | trimSuffix "-" }}
{{- end }}

{{- define "overtime.selector" -}}
app.kubernetes.io/name: overtime
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "overtime.labels" -}}
{{ include "overtime.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "overtime.secretName" -}}
{{ .Values.existingSecret | default (printf "%s-keys" (include "overtime.name" .)) }}
{{- end }}

{{- define "overtime.image" -}}
{{- $repository := required "set image.repository to your game's image" .Values.image.repository }}
{{- $tag := required "set image.tag to the tag of your game's image" .Values.image.tag }}
{{- /* A values file makes 1 of 1.0, and 34 of 0042. --set makes an integer only of digits that it can keep. */}}
{{- if kindIs "float64" $tag }}
  {{- fail (printf "image.tag was read as the number %v, which may not be how it is spelled: put the tag in quotes, or use --set-string" $tag) }}
{{- end }}
{{- printf "%s:%v" $repository $tag }}
{{- end }}

{{- define "overtime.publicURL" -}}
{{ .Values.publicURL | default (and .Values.ingress.host (printf "https://%s" .Values.ingress.host)) }}
{{- end }}

{{- define "overtime.trustedProxies" -}}
{{- if .Values.trustedProxies }}{{ join "," .Values.trustedProxies }}
{{- else if .Values.ingress.host }}10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,100.64.0.0/10,fc00::/7
{{- end }}
{{- end }}

{{/*
The StatefulSet's replicas, or nothing if the autoscaler alone decides them: a rollback would restore the number.
But an upgrade that removes the field scales down to one pod. So a release whose last manifest has the field, and thus
lacks the annotation, repeats the present number until it is installed anew.
*/}}
{{- define "overtime.replicas" -}}
{{- if not (.Values.autoscaling).enabled }}{{ .Values.replicas }}
{{- else if .Release.IsUpgrade }}
  {{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "overtime.name" .) }}
    {{- if not (hasKey (.metadata.annotations | default dict) "overtime/replicas") }}{{ .spec.replicas }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The default of memory is here, because one in values.yaml could not be told from the operator's request. */}}
{{- define "overtime.resources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) }}
{{- if kindIs "map" $resources.requests }}
  {{- if not (hasKey $resources.requests "memory") }}
    {{- $resources = merge $resources (dict "requests" (dict "memory" "1Gi") "limits" (dict "memory" "1Gi")) }}
  {{- else if not $resources.requests.memory }}
    {{- $_ := unset $resources.requests "memory" }}
  {{- end }}
{{- end }}
{{- toYaml $resources }}
{{- end }}
