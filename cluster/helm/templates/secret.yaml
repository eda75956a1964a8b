{{- if not .Values.existingSecret -}}
{{- /* Entries that exist are kept: a node with a new key could not join the running ones. */ -}}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (include "overtime.secretName" .)).data | default dict -}}
{{- range list "keys" "admin" "read" "webhook" -}}
  {{- if not (hasKey $data .) }}{{ $_ := set $data . (randBytes 32 | b64enc) }}{{ end -}}
{{- end -}}
{{- if not (hasKey $data "admin.crt") -}}
  {{- $host := printf "%s-admin" (include "overtime.name" .) -}}
  {{- $qualified := printf "%s.%s" $host .Release.Namespace -}}
  {{- $names := list $host $qualified (printf "%s.svc" $qualified) (printf "%s.svc.cluster.local" $qualified) -}}
  {{- $cert := genSelfSignedCert $host nil $names 3650 -}}
  {{- $_ := set $data "admin.crt" (b64enc $cert.Cert) -}}
  {{- $_ := set $data "admin.key" (b64enc $cert.Key) -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "overtime.secretName" . }}
  labels: {{- include "overtime.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep # guests' tokens are signed with these keys
data: {{- toYaml $data | nindent 2 }}
{{- end }}
