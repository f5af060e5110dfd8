# scripts/package makes the image. Load it on every node, or push it to a registry and name it here.
image:
  repository: localhost/lodestone
  tag: "" # the chart's appVersion
  pullPolicy: IfNotPresent
# Jobs and replicas run in the namespace of their resource, so each served namespace needs a copy of these Secrets.
imagePullSecrets: []

# These hold for all pods, and meet the "restricted" standard. On OpenShift, which assigns a user to each pod, set
# runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
# For example LODESTONE_LOG_LEVEL, LODESTONE_JAVA_OPTS or HTTPS_PROXY. Each served namespace needs a copy of the Secrets
# and ConfigMaps that these refer to.
env: []

operator:
  enabled: true # false for a further release that only has a store
  replicas: 1 # with two, the other one goes on with the backups within seconds
  namespaces: [] # the namespaces that it serves, with a Role in each; empty for all, with a ClusterRole
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 768Mi} # the heap gets a third
  # Holds a snapshot of each cluster while its base is taken, and a database twice while it is drilled.
  scratch: {} # any source of a volume; default: emptyDir
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {} # default: on different nodes, if possible
  priorityClassName: ""

# The pods that the operator makes: Jobs of restores and migrations, and replicas.
workers:
  resources:
    requests: {cpu: 100m, memory: 256Mi}
    limits: {memory: 1Gi}
  scratch: {} # a restore holds its database twice
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""

# Lets a repository do without credentialsSecret, and have a keyset that a key service has wrapped. Backups run in the
# operator: whoever may create resources in one of these namespaces can use all its rights to buckets and keys.
workloadIdentity:
  namespaces: [] # empty for none
  operatorAccountAnnotations: {} # for example eks.amazonaws.com/role-arn
  # Logs in through GKE's metadata server. The annotation iam.gke.io/gcp-service-account implies it.
  # On a node pool without that server, the pods would get the node's identity.
  gke: false
  # For the Jobs in those namespaces, one of:
  jobAccountAnnotations: {} # each Job gets an account with these
  jobServiceAccount: "" # an account that you have made in each

# A cluster of `lodestone store` behind the Service RELEASE-store. An operator must serve its namespace.
store:
  enabled: false
  members: 3 # 1, 3, 5 or 7; 0 stops it and keeps its data
  flags: [--auto-compaction-retention=1h] # etcd's own
  storage: {size: 8Gi, storageClassName: ""}
  # A Secret with ca.crt, tls.crt and tls.key, for servers and clients, with the names RELEASE-store.NAMESPACE.svc and
  # *.RELEASE-store-members.NAMESPACE.svc. Clients and members then need a certificate. Choose before the first start.
  tlsSecret: ""
  loginSecret: "" # root's username and password, once you have switched authentication on
  backup: # beside "enabled", any field of an EtcdBackup's spec
    enabled: true
    repository: {address: "", credentialsSecret: ""} # a new one needs keysetSecret too, or accept: [lost-encryption] beside it
    keep: any point for 48 h, daily for 30 d
    schedules: {expire: "0 0 4 * * ?", drill: "0 0 6 * * ?"}
  resources:
    requests: {cpu: 200m, memory: 512Mi}
    limits: {memory: 2Gi}
  scratch: {}
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {} # default: on different nodes, if possible
  priorityClassName: ""

podDisruptionBudget:
  enabled: true # one pod of the operator, and one of the store, may be evicted at a time

# Closes the ports of operator and store to all but Lodestone's own pods in this namespace, and these. Add an operator
# of another namespace to the clients.
networkPolicy:
  enabled: false
  clients: [{podSelector: {}}] # the release's namespace
  monitoring: [{namespaceSelector: {}}] # all namespaces

serviceMonitor:
  enabled: false # needs the Prometheus operator
  interval: 15s
  labels: {}

dashboards:
  enabled: false # as a ConfigMap, for Grafana's sidecar
  labels: {grafana_dashboard: "1"}
