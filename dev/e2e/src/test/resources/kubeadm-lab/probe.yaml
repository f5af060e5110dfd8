# Its pods run only if the controller manager, the scheduler and every kubelet work. Each serves its own name at /hostname.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: NAME
spec:
  selector:
    matchLabels: {probe: NAME}
  template:
    metadata:
      labels: {probe: NAME}
    spec:
      terminationGracePeriodSeconds: 0
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      containers:
        - name: server
          image: localhost/pause:lab
          imagePullPolicy: Never
          command: [/busybox, httpd, -f, -h, /etc, -r, NAME]
---
apiVersion: v1
kind: Service
metadata:
  name: NAME
spec:
  selector: {probe: NAME}
  ports: [{port: 80}]
