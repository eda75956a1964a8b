{{- $name := include "overtime.name" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "overtime.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  externalTrafficPolicy: Local # keeps the players' addresses, which rate limits go by
  {{- end }}
  selector: {{- include "overtime.selector" . | nindent 4 }}
  ports:
    - name: players
      port: {{ .Values.service.port }}
      targetPort: players
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-admin
  labels: {{- include "overtime.labels" . | nindent 4 }}
spec:
  selector: {{- include "overtime.selector" . | nindent 4 }}
  ports:
    - {name: admin, port: 8081, targetPort: admin}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "overtime.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes find each other before they are ready
  selector: {{- include "overtime.selector" . | nindent 4 }}
  ports:
    - {name: gossip-tcp, port: 7946, protocol: TCP}
    - {name: gossip-udp, port: 7946, protocol: UDP}
    - {name: link, port: 7947}
