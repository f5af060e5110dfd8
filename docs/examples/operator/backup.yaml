# A continuous backup of the etcd in the StatefulSet "etcd". The credentials and the keyset come from a Secret:
#   lodestone backup keygen --file keyset.json    # keep a copy outside of Kubernetes
#   kubectl create secret generic backups --from-literal AWS_ACCESS_KEY_ID=... --from-literal AWS_SECRET_ACCESS_KEY=... --from-file keyset.json
apiVersion: lodestone.io/v1alpha1
kind: EtcdCluster
metadata: {name: etcd}
spec:
  statefulSet: {name: etcd}
---
apiVersion: lodestone.io/v1alpha1
kind: EtcdBackup
metadata: {name: etcd}
spec:
  cluster: etcd
  repository:
    address: s3://backups/etcd?region=eu-central-1
    credentialsSecret: backups
    keysetSecret: backups
  keep: any point for 48 h, daily for 30 d
  schedules:
    expire: 0 0 4 * * ?
    drill: 0 0 6 * * ?
