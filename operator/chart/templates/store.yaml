{{- if .Values.store.enabled }}
{{- $store := list . "store" }}
{{- $name := printf "%s-store" .Release.Name }}
{{- $scheme := empty .Values.store.tlsSecret | ternary "http" "https" }}
{{- $url := printf "%s://$(POD_NAME).%s-members.%s.svc" $scheme $name .Release.Namespace }}
apiVersion: v1
kind: Service
metadata: {{- include "lodestone.metadata" $store | nindent 2 }}
spec:
  selector: {{- include "lodestone.selector" $store | nindent 4 }}
  ports: [{name: client, port: 2379}]
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-members
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "lodestone.selector" $store | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lodestone.selector" $store | nindent 4 }}
  ports: [{name: client, port: 2379}, {name: peer, port: 2380}, {name: metrics, port: 2381}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "lodestone.metadata" $store | nindent 2 }}
spec:
  # The operator sets the replicas, one member at a time.
  serviceName: {{ $name }}-members
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "lodestone.selector" $store | nindent 6 }}
  template:
    metadata:
      {{- include "lodestone.podMetadata" $store | nindent 6 }}
        kubectl.kubernetes.io/default-container: store
    spec:
      automountServiceAccountToken: false
      {{- include "lodestone.podSpec" $store | nindent 6 }}
        - name: admission
          downwardAPI:
            items: [{path: flags, fieldRef: {fieldPath: "metadata.annotations['lodestone.io/initial-flags']"}}]
        {{- with .Values.store.tlsSecret }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
      initContainers:
        - name: volume # tells the operator whether the member has its data
          command: [bash, -c, "[[ -e data/members || -e data/store ]] && state=data; echo ${state:-empty} >/dev/termination-log"]
          workingDir: /var/lib/lodestone
          {{- include "lodestone.container" $store | nindent 10 }}
            - {name: data, mountPath: /var/lib/lodestone}
      containers:
        - name: store
          command:
            - bash
            - -c
            - |
              if [[ ! -e data/members && ! -e data/store ]]; then
                echo "the volume is empty: waiting for the operator; see kubectl describe etcdcluster {{ $name }}"
                trap exit TERM
                until read -ra flags </etc/lodestone/admission/flags; [[ $flags == --* ]]; do
                  [ "$flags" = used ] && echo "the data have vanished under this pod: delete it, and the next one joins anew" && exit 1
                  sleep 0.2
                done
              fi
              exec lodestone store "$@" "${flags[@]}"
            - store
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/lodestone/data
            - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
            - --advertise-client-urls={{ $url }}:2379
            - --listen-peer-urls={{ $scheme }}://0.0.0.0:2380
            - --initial-advertise-peer-urls={{ $url }}:2380
            - --listen-metrics-urls=http://0.0.0.0:2381
            {{- if .Values.store.tlsSecret }}
            {{- range list "" "peer-" }}
            - --{{ . }}cert-file=/etc/lodestone/tls/tls.crt
            - --{{ . }}key-file=/etc/lodestone/tls/tls.key
            - --{{ . }}trusted-ca-file=/etc/lodestone/tls/ca.crt
            - --{{ . }}client-cert-auth
            {{- end }}
            {{- end }}
            {{- with .Values.store.flags }}{{ toYaml . | nindent 12 }}{{ end }}
          workingDir: /var/lib/lodestone
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}, {name: metrics, containerPort: 2381}]
          startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 3600}
          livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 10, failureThreshold: 6}
          # A member that a migration has fenced stays in the Service, for the moment of a rollback.
          readinessProbe: {httpGet: {path: "/readyz?exclude=data_corruption", port: metrics}, periodSeconds: 2, timeoutSeconds: 5}
          lifecycle:
            preStop: {exec: {command: [sleep, "3"]}} # until no node sends new connections here
          {{- include "lodestone.container" $store | nindent 10 }}
            - {name: data, mountPath: /var/lib/lodestone}
            - {name: admission, mountPath: /etc/lodestone/admission}
            {{- if .Values.store.tlsSecret }}
            - {name: tls, mountPath: /etc/lodestone/tls, readOnly: true}
            {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ quote .Values.store.storage.size }}}}
        {{- with .Values.store.storage.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: lodestone.io/v1alpha1
kind: EtcdCluster
metadata: {{- include "lodestone.metadata" $store | nindent 2 }}
spec:
  statefulSet:
    name: {{ $name }}
    members: {{ .Values.store.members }}
    peerUrl: "{{ $scheme }}://{pod}.{service}.{namespace}.svc:2380"
  {{- with .Values.store.tlsSecret }}
  tls: {secret: {{ quote . }}}
  {{- end }}
  {{- with .Values.store.loginSecret }}
  loginSecret: {{ quote . }}
  {{- end }}
{{- with .Values.store.backup }}
{{- if .enabled }}
{{- $identity := has $.Release.Namespace (($.Values.workloadIdentity | default dict).namespaces | default list) }}
{{- if not .repository.credentialsSecret }}{{ $_ := unset .repository "credentialsSecret" }}{{ end }}
{{- if not (and .repository.address (or .repository.credentialsSecret $identity)) }}
{{- fail "the store is backed up by default: set store.backup.repository.address and .credentialsSecret, or store.backup.enabled=false" }}
{{- end }}
---
apiVersion: lodestone.io/v1alpha1
kind: EtcdBackup
metadata: {{- include "lodestone.metadata" $store | nindent 2 }}
spec:
  cluster: {{ $name }}
  {{- omit . "enabled" | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
