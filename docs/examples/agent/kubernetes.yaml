# The backup agent beside the etcd of a cluster that kubeadm has set up: one on each control plane, of which one writes. Before you apply this:
#   - build the image (docs/guides/install.md), and put its name below;
#   - make a keyset with 'lodestone backup keygen --file keyset.json', and keep a copy outside of the cluster;
#   - put the address of your repository below, and its credentials and the keyset into a secret:
#     kubectl create secret generic lodestone-agent --namespace kube-system --from-literal AWS_ACCESS_KEY_ID=... --from-literal AWS_SECRET_ACCESS_KEY=... --from-file KEYSET=keyset.json
apiVersion: v1
kind: ConfigMap
metadata:
  name: lodestone-agent
  namespace: kube-system
data:
  agent.yaml: |
    listen: 127.0.0.1:9379
    spool-directory: /spool
    clusters:
      kubernetes:
        source:
          endpoints: https://127.0.0.1:2379
          cacert: /pki/ca.crt
          cert: /pki/healthcheck-client.crt
          key: /pki/healthcheck-client.key
        repository:
          address: s3://backups/kubernetes?region=eu-central-1
          keyset: env:KEYSET
        keep: any point for 48 h, hourly for 7 d, daily for 30 d, weekly for a year
        schedules:
          base: 0 30 2 * * ?
          compact: 0 0/10 * * * ?
          expire: 0 0 4 * * ?
          drill: 0 0 6 * * ?
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: lodestone-agent
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: lodestone-agent}
  template:
    metadata:
      labels: {app: lodestone-agent}
    spec:
      hostNetwork: true
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations:
        - {key: node-role.kubernetes.io/control-plane, effect: NoSchedule}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      containers:
        - name: agent
          image: localhost/lodestone:0.1.0
          args: [backup, agent, --config, /etc/lodestone/agent.yaml]
          envFrom:
            - secretRef: {name: lodestone-agent, optional: true}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 384Mi}
          securityContext:
            runAsUser: 0 # who alone may read etcd's keys
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: settings, mountPath: /etc/lodestone, readOnly: true}
            - {name: pki, mountPath: /pki, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: spool, mountPath: /spool}
      volumes:
        - name: settings
          configMap: {name: lodestone-agent}
        - name: pki
          hostPath: {path: /etc/kubernetes/pki/etcd, type: Directory}
        - name: tmp
          emptyDir: {}
        - name: spool # changes that wait for the repository outlive the pod
          hostPath: {path: /var/lib/lodestone-spool, type: DirectoryOrCreate}
