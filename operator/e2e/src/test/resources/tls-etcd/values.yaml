replicaCount: 3 # at most 5; add a new member with etcdctl first
initialClusterState: new
initContainers: []
podAnnotations: {}
