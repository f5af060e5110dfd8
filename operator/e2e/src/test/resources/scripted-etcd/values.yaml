# The major version of Bitnami's chart to behave like: 8 or 12. The other values have that chart's names.
behavior: 12
replicaCount: 3
auth:
  rbac: {create: true, rootPassword: ""} # random if empty
  token: {enabled: true} # JWT
disasterRecovery: {enabled: false}
livenessProbe: {enabled: true}
initContainers: []
podAnnotations: {}
# Only for 8.
removeMemberOnContainerTermination: true
initialClusterState: ""
