{{- $name := include "overtime.name" . -}}
{{- $config := or .Values.queues .Values.players -}}
{{- $zones := eq (.Values.failureDomain | default "host") "zone" -}}
{{- $replicas := include "overtime.replicas" . -}}
{{- if and $zones (semverCompare "<1.35.0-0" .Capabilities.KubeVersion.Version) }}
  {{- fail "failureDomain: zone needs Kubernetes 1.35 or later; earlier versions do not tell a pod its zone" }}
{{- end }}
{{- if and .Values.providerSecret (not .Values.players) }}
  {{- fail "providerSecret is for the providers in players, which is empty" }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "overtime.labels" . | nindent 4 }}
  {{- if not $replicas }}
  annotations:
    overtime/replicas: autoscaler
  {{- end }}
spec:
  serviceName: {{ $name }}-nodes
  {{- with $replicas }}
  replicas: {{ . }}
  {{- end }}
  podManagementPolicy: Parallel # a node is ready only once it has found another
  selector:
    matchLabels: {{- include "overtime.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "overtime.selector" . | nindent 8 }}
      annotations:
        checksum/queues: {{ toJson .Values.queues | sha256sum | quote }}
        {{- with .Values.players }}
        checksum/players: {{ toJson . | sha256sum | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      terminationGracePeriodSeconds: {{ add .Values.graceSeconds 10 }}
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service named overtime-admin would define variables that look like flags
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        {{- if or $zones (eq . "kubernetes.io/hostname") }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "overtime.selector" $ | nindent 14 }}
        {{- end }}
        {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: server
          image: {{ include "overtime.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - serve
            - --listen=0.0.0.0:8080
            - --route=proxy
            - --gossip=0.0.0.0:7946
            # A pod that finds only itself in the Service waits for pod 0 instead of starting a second cluster.
            - --join={{ $name }}-nodes,{{ $name }}-0.{{ $name }}-nodes
            - --secret-file=/secret/keys
            - --admin=0.0.0.0:8081
            - --admin-key-file=/secret/admin
            - --admin-read-key-file=/secret/read
            - --admin-tls-cert=/secret/admin.crt
            - --admin-tls-key=/secret/admin.key
            - --data=/data
            - --durable={{ if and .Values.durable .Values.persistence.enabled }}true{{ else }}false{{ end }}
            - --grace={{ int .Values.graceSeconds }}s
            {{- with include "overtime.publicURL" . }}
            - {{ printf "--public-url=%s" . | quote }}
            {{- end }}
            {{- with include "overtime.trustedProxies" . }}
            - {{ printf "--proxies=%s" . | quote }}
            {{- end }}
            {{- with .Values.origins }}
            - {{ printf "--origins=%s" (join "," .) | quote }}
            {{- end }}
            {{- with .Values.webhookURL }}
            - {{ printf "--webhook=%s" . | quote }}
            - --webhook-secret-file=/secret/webhook
            {{- end }}
            {{- if .Values.queues }}
            - --queues=/config/queues.json
            {{- end }}
            {{- if .Values.players }}
            - --players=/config/players.json
            {{- end }}
            {{- if .Values.operatorsConfigMap }}
            - --operators=/operators/operators.json
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- /* extraEnv replaces a variable of the chart, because Helm 4 refuses a name twice. */}}
          {{- $extra := dict }}
          {{- range .Values.extraEnv }}{{ $_ := set $extra (toString .name) true }}{{ end }}
          env:
            {{- if not $extra.OVERTIME_ZONE }}
            - name: OVERTIME_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: {{ $zones | ternary "metadata.labels['topology.kubernetes.io/zone']" "spec.nodeName" }}
            {{- end }}
            {{- $cores := ((.Values.resources).requests).cpu | default ((.Values.resources).limits).cpu }}
            {{- if and $cores (not $extra.OVERTIME_RESERVED_CORES) }}
            - name: OVERTIME_RESERVED_CORES # not a flag, which an earlier image would refuse
              value: {{ quote $cores }}
            {{- end }}
            {{- if and (.Values.store).secretName (not $extra.OVERTIME_STORE) }}
            - name: OVERTIME_STORE
              valueFrom:
                secretKeyRef:
                  name: {{ quote .Values.store.secretName }}
                  key: {{ .Values.store.key | default "url" | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: players, containerPort: 8080}
            - {name: admin, containerPort: 8081}
            - {name: gossip-tcp, containerPort: 7946, protocol: TCP}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
            - {name: link, containerPort: 7947}
          resources: {{- include "overtime.resources" . | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          readinessProbe:
            httpGet: {path: /readyz, port: players}
            initialDelaySeconds: 10 # matches get new standbys before a rolling upgrade stops the next pod
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /healthz, port: players}
            periodSeconds: 10
            timeoutSeconds: 5
          lifecycle:
            # The Service stops sending players first; SIGTERM then migrates the matches.
            preStop: {sleep: {seconds: 5}}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: data, mountPath: /data}
            {{- if $config }}
            - {name: config, mountPath: /config, readOnly: true}
            {{- end }}
            {{- if .Values.operatorsConfigMap }}
            - {name: operators, mountPath: /operators, readOnly: true} # a subPath would not follow changes
            {{- end }}
      volumes:
        - name: secret
          secret:
            secretName: {{ include "overtime.secretName" . | quote }}
            defaultMode: 288 # 0440
        {{- if $config }}
        - name: config
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: {name: {{ $name }}}
              {{- with .Values.providerSecret }}
              - secret: {name: {{ quote . }}}
              {{- end }}
        {{- end }}
        {{- with .Values.operatorsConfigMap }}
        - name: operators
          projected:
            defaultMode: 288 # 0440
            sources:
              - configMap: {name: {{ quote . }}}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
  {{- end }}
