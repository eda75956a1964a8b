apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "overtime.name" . }}
  labels: {{- include "overtime.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1 # a match has two copies
  selector:
    matchLabels: {{- include "overtime.selector" . | nindent 6 }}
