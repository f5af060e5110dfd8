# Stock etcd. The words in angle brackets are replaced.
apiVersion: v1
kind: Service
metadata: {name: <name>}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: <name>}, ports: [{port: 2379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: <name>}
spec:
  serviceName: <name>
  replicas: <replicas>
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: <name>}}
  template:
    metadata: {labels: {app: <name>}}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 2
      securityContext: {runAsNonRoot: true, runAsUser: 2379, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: etcd
          image: localhost/peers:test
          # Without a request, a busy node starves etcd, and checking a password takes minutes.
          resources: {requests: {cpu: 20m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/data/$(POD).etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).<domain>:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD).<domain>:2380
            - --initial-cluster=<peers>
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: lodestone.io/v1alpha1
kind: EtcdCluster
metadata: {name: <name>}
spec: {statefulSet: {name: <name>}}
