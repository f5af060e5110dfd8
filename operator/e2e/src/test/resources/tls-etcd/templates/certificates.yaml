{{- if .Release.IsInstall }}
{{- $name := .Release.Name }}
{{- $hosts := list (printf "%s-client.%s.svc.cluster.local" $name .Release.Namespace) }}
{{- range until 5 }}
{{- $hosts = append $hosts (printf "%s-%d.%s.%s.svc.cluster.local" $name . $name $.Release.Namespace) }}
{{- end }}
{{- $ca := genCAWithKey $name 30 (genPrivateKey "ecdsa") }}
{{- $member := genSignedCertWithKey "etcd" (list "127.0.0.1") $hosts 30 $ca (genPrivateKey "ecdsa") }}
{{- $root := genSignedCertWithKey "root" nil nil 30 $ca (genPrivateKey "ecdsa") }}
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}-certs, annotations: {helm.sh/hook: pre-install}}
data: {ca.crt: {{ b64enc $ca.Cert }}, server.pem: {{ b64enc $member.Cert }}, server-key.pem: {{ b64enc $member.Key }}}
---
# No member mounts this Secret, and it lacks the CA.
apiVersion: v1
kind: Secret
metadata: {name: {{ $name }}-root-client-certs, annotations: {helm.sh/hook: pre-install}}
data: {tls.crt: {{ b64enc $root.Cert }}, tls.key: {{ b64enc $root.Key }}}
---
apiVersion: v1
kind: Pod
metadata: {name: {{ $name }}-enable-login, annotations: {helm.sh/hook: post-install, helm.sh/hook-delete-policy: hook-succeeded}}
spec:
  restartPolicy: OnFailure
  securityContext: {runAsNonRoot: true, runAsUser: 2379, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: etcdctl
      image: localhost/peers:test
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      command:
        - busybox
        - sh
        - -c
        - until etcdctl user add root --no-password; etcdctl user grant-role root root && etcdctl auth enable; do busybox sleep 1; done
      env:
        - {name: ETCDCTL_ENDPOINTS, value: "https://{{ index $hosts 1 }}:2379"}
        - {name: ETCDCTL_CACERT, value: /pki/ca.crt}
        - {name: ETCDCTL_CERT, value: /pki/tls.crt}
        - {name: ETCDCTL_KEY, value: /pki/tls.key}
      volumeMounts: [{name: pki, mountPath: /pki}]
  volumes:
    - {name: pki, projected: {sources: [{secret: {name: {{ $name }}-certs}}, {secret: {name: {{ $name }}-root-client-certs}}]}}
{{- end }}
