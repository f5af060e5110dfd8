{{- $name := .Release.Name }}
{{- $old := eq (int .Values.behavior) 8 }}
{{- $domain := printf "%s-headless.%s.svc.cluster.local" $name .Release.Namespace }}
{{- $scripts := "/opt/bitnami/scripts/etcd" }}
{{- $peers := list }}
{{- range until (int .Values.replicaCount) }}
{{- $peers = append $peers (printf "%s-%d=http://%s-%d.%s:2380" $name . $name . $domain) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}}
spec:
  serviceName: {{ $name }}-headless
  replicas: {{ .Values.replicaCount }}
  podManagementPolicy: Parallel
  selector: {matchLabels: {app.kubernetes.io/instance: {{ $name }}}}
  template:
    metadata:
      labels: {app.kubernetes.io/instance: {{ $name }}, app: {{ $name }}}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 8
      securityContext: {fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      {{- with .Values.initContainers }}
      initContainers: {{ toJson . }}
      {{- end }}
      containers:
        - name: etcd
          image: localhost/peers:test
          command: [busybox, sh, {{ $scripts }}/entrypoint.sh]
          resources: {requests: {cpu: 20m}}
          securityContext: {runAsUser: 1001, runAsNonRoot: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: BEHAVIOR, value: "{{ .Values.behavior }}"}
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_ON_K8S, value: "yes"}
            - {name: ETCD_DISASTER_RECOVERY, value: "{{ ternary "yes" "no" .Values.disasterRecovery.enabled }}"}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_BCRYPT_COST, value: "4"}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(MY_POD_NAME).{{ $domain }}:2379,http://{{ $name }}.{{ .Release.Namespace }}.svc.cluster.local:2379"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(MY_POD_NAME).{{ $domain }}:2380"}
            - {name: ETCD_INITIAL_CLUSTER, value: "{{ join "," $peers }}"}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s}
            {{- if $old }}
            - {name: ETCD_INITIAL_CLUSTER_STATE, value: {{ .Values.initialClusterState | default (ternary "new" "existing" .Release.IsInstall) }}}
            {{- end }}
            {{- if and .Values.auth.rbac.create $old }}
            - {name: ETCD_ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $name }}, key: etcd-root-password}}}
            {{- else if .Values.auth.rbac.create }}
            - {name: ETCD_ROOT_PASSWORD_FILE, value: /secrets/etcd-root-password}
            {{- end }}
            {{- if .Values.auth.token.enabled }}
            - {name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/secrets/jwt.pem,sign-method=ES256,ttl=10m"}
            {{- end }}
          readinessProbe: {exec: {command: [busybox, sh, {{ $scripts }}/healthcheck.sh]}, periodSeconds: 4, timeoutSeconds: 15}
          {{- if .Values.livenessProbe.enabled }}
          livenessProbe:
            {{- if $old }}
            exec: {command: [busybox, sh, {{ $scripts }}/healthcheck.sh]}
            {{- else }}
            httpGet: {path: /livez, port: 2379}
            {{- end }}
            periodSeconds: 30
            timeoutSeconds: 15
            failureThreshold: 5
          {{- end }}
          {{- if and $old .Values.removeMemberOnContainerTermination (gt (len $peers) 1) }}
          lifecycle: {preStop: {exec: {command: [busybox, sh, {{ $scripts }}/prestop.sh]}}}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /bitnami/etcd}
            - {name: scripts, mountPath: {{ $scripts }}}
            - {name: secrets, mountPath: /secrets}
            - {name: empty-dir, mountPath: /tmp, subPath: tmp-dir}
      volumes:
        - {name: scripts, configMap: {name: {{ $name }}-scripts}}
        - {name: secrets, projected: {sources: [{secret: {name: {{ $name }}}}]}}
        - {name: empty-dir, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
