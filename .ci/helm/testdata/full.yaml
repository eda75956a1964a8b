image: {tag: "20260101", pullSecrets: [registry]}
replicas: 5
ingress: {annotations: {example.com/note: "a: b"}}
service: {type: LoadBalancer, port: 8080, annotations: {example.com/note: b}}
origins: [https://cdn.example.com, capacitor://localhost]
trustedProxies: [10.1.0.0/16, "fd00::/8"]
webhookURL: https://backend.example.com/results?a=b
queues: {ranked: {size: 4, teams: 2, skill: {start: 100, max: 1000000}}}
graceSeconds: 30
persistence: {enabled: false}
extraArgs: [--max-matches=200]
extraEnv: [{name: GOGC, value: "200"}]
podAnnotations: {example.com/note: c}
nodeSelector: {pool: games}
tolerations: [{key: games, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]
players:
  queues: {ranked: {}}
  sign_in: {steam: {app: 480, identity: mygame, key_file: steam.key}}
providerSecret: mygame-providers
store: {secretName: mygame-database, key: uri}
autoscaling: {enabled: true, maxReplicas: 20, target: 55}
operatorsConfigMap: mygame-operators
