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
{{- /* A values file makes a float of 20260101. */}}
{{- if kindIs "float64" $tag }}{{ $tag = int64 $tag }}{{ end }}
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
