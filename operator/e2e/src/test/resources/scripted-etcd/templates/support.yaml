{{- $name := .Release.Name }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}}
data:
  etcd-root-password: {{ .Values.auth.rbac.rootPassword | b64enc | default (get $kept "etcd-root-password") | default (randAlphaNum 12 | b64enc) }}
  jwt.pem: {{ get $kept "jwt.pem" | default (genPrivateKey "ecdsa" | b64enc) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $name }}-scripts}
data: {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}-headless}
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app.kubernetes.io/instance: {{ $name }}}, ports: [{port: 2379}]}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec: {selector: {app.kubernetes.io/instance: {{ $name }}}, ports: [{name: client, port: 2379}]}
