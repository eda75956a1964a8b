{{- if .Values.queues -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "overtime.name" . }}
  labels: {{- include "overtime.labels" . | nindent 4 }}
data:
  queues.json: {{ dict "queues" .Values.queues | toJson | quote }}
{{- end }}
