{{- if .Values.operator.enabled }}
{{- $operator := list . "operator" }}
{{- $workerPod := include "lodestone.workerPod" (list . "workers") }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "lodestone.metadata" $operator | nindent 2 }}
data:
  pod.yaml: | {{- $workerPod | nindent 4 }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "lodestone.metadata" $operator | nindent 2 }}
spec:
  replicas: {{ .Values.operator.replicas }}
  selector:
    matchLabels: {{- include "lodestone.selector" $operator | nindent 6 }}
  template:
    metadata:
      {{- include "lodestone.podMetadata" $operator | nindent 6 }}
        lodestone.io/pod-template: {{ sha256sum $workerPod | quote }}
    spec:
      serviceAccountName: {{ .Release.Name }}-operator
      {{- include "lodestone.podSpec" $operator | nindent 6 }}
        - {name: settings, configMap: {name: {{ .Release.Name }}-operator}}
        - {name: secrets, emptyDir: {medium: Memory}}
      containers:
        - name: operator
          args:
            - operator
            - --pod-template=/etc/lodestone/pod.yaml
            - --secrets-dir=/run/lodestone
            - --listen=:9379
            {{- with .Values.operator.namespaces }}
            - --namespaces={{ join "," . }}
            {{- end }}
            {{- with .Values.workloadIdentity }}
            {{- if and .jobServiceAccount .jobAccountAnnotations }}
            {{- fail "set either workloadIdentity.jobServiceAccount or .jobAccountAnnotations" }}
            {{- end }}
            {{- with .namespaces }}
            - --identity-namespaces={{ join "," . }}
            {{- end }}
            {{- with .jobServiceAccount }}
            - --job-service-account={{ . }}
            {{- end }}
            {{- range $key, $value := .jobAccountAnnotations }}
            - {{ print "--job-account-annotation=" $key "=" $value | quote }}
            {{- end }}
            {{- end }}
          ports: [{name: metrics, containerPort: 9379}]
          # The port opens once all resources are watched. /health tells of backups, and is no reason for a restart.
          readinessProbe: {tcpSocket: {port: metrics}, periodSeconds: 2}
          {{- include "lodestone.container" $operator | nindent 10 }}
            - {name: settings, mountPath: /etc/lodestone, readOnly: true}
            - {name: secrets, mountPath: /run/lodestone}
---
apiVersion: v1
kind: Service
metadata: {{- include "lodestone.metadata" $operator | nindent 2 }}
spec:
  selector: {{- include "lodestone.selector" $operator | nindent 4 }}
  ports: [{name: metrics, port: 9379}]
{{- end }}
