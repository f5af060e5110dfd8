{{- $name := .Release.Name }}
{{- $domain := printf "%s.$(POD_NAMESPACE).svc.cluster.local" $name }}
{{- $peers := list }}
{{- range until (int .Values.replicaCount) }}
{{- $peers = append $peers (printf "%s-%d=https://%s-%d.%s:2380" $name . $name . $domain) }}
{{- end }}
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app.kubernetes.io/instance: {{ $name }}}, ports: [{port: 2379}]}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}-client}
spec: {selector: {app.kubernetes.io/instance: {{ $name }}}, ports: [{name: client, port: 2379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicaCount }}
  selector: {matchLabels: {app.kubernetes.io/instance: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/instance: {{ $name }}, app: {{ $name }}}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 2
      {{- with .Values.initContainers }}
      initContainers: {{ toJson . }}
      {{- end }}
      containers:
        - name: etcd # runs as root
          image: localhost/peers:test
          resources: {requests: {cpu: 20m}}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          command:
            - etcd
            - --name=$(POD_NAME)
            - --data-dir=/var/run/etcd
            - --listen-client-urls=https://0.0.0.0:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --advertise-client-urls=https://$(POD_NAME).{{ $domain }}:2379
            - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $domain }}:2380
            - --initial-cluster={{ join "," $peers }}
            - --initial-cluster-state={{ .Values.initialClusterState }}
            - --initial-cluster-token=tenants
            {{- range list "" "peer-" }}
            - --{{ . }}client-cert-auth=true
            - --{{ . }}trusted-ca-file=/etc/etcd/pki/ca.crt
            - --{{ . }}cert-file=/etc/etcd/pki/server.pem
            - --{{ . }}key-file=/etc/etcd/pki/server-key.pem
            {{- end }}
          livenessProbe: {httpGet: {path: /livez, port: 2381}, periodSeconds: 30, timeoutSeconds: 15}
          volumeMounts: [{name: data, mountPath: /var/run/etcd}, {name: certs, mountPath: /etc/etcd/pki}]
      volumes: [{name: certs, secret: {secretName: {{ $name }}-certs}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
