apiVersion: v1
kind: Service
metadata: {name: minio}
spec: {clusterIP: 10.203.81.9, selector: {app: minio}, ports: [{port: 9000}]}
---
apiVersion: v1
kind: Pod
metadata: {name: minio, labels: {app: minio}}
spec:
  enableServiceLinks: false
  volumes: [{name: data, emptyDir: {}}]
  containers:
    - name: minio
      image: localhost/peers:test
      command: [busybox, sh, -c, "busybox mkdir -p /data/backups && exec minio server --quiet /data"]
      env:
        - {name: HOME, value: /}
        - {name: MINIO_ROOT_USER, value: test-access}
        - {name: MINIO_ROOT_PASSWORD, value: test-secret}
        - {name: MINIO_BROWSER, value: "off"}
        - {name: MINIO_UPDATE, value: "off"}
      readinessProbe: {httpGet: {path: /minio/health/ready, port: 9000}, periodSeconds: 2, timeoutSeconds: 10}
      volumeMounts: [{name: data, mountPath: /data}]
