{{/* These take a list: the root, and a component, which is the name of a group of values. */}}

{{- define "lodestone.selector" -}}
app.kubernetes.io/name: lodestone
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "lodestone.metadata" -}}
name: {{ (first .).Release.Name }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{- include "lodestone.selector" . | nindent 2 }}
{{- end }}

{{- define "lodestone.podMetadata" -}}
{{- $own := index (first .).Values (last .) -}}
labels: {{- merge (include "lodestone.selector" . | fromYaml) $own.podLabels | toYaml | nindent 2 }}
annotations:
  {{- with $own.podAnnotations }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* Ends with the list of volumes, so that more can follow. */}}
{{- define "lodestone.podSpec" -}}
{{- $values := (first .).Values }}{{ $own := index $values (last .) -}}
# A Service named etcd would otherwise set variables that look like etcd's flags.
enableServiceLinks: false
securityContext: {{ toJson $values.podSecurityContext }}
{{- range $name, $value := merge (pick $own "nodeSelector" "tolerations" "affinity" "priorityClassName") (pick $values "imagePullSecrets") }}
{{- if $value }}
{{ $name }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- if not $own.affinity }}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {{- include "lodestone.selector" . | nindent 14 }}
{{- end }}
volumes:
  - {{ merge (dict "name" "scratch") ($own.scratch | default (dict "emptyDir" dict)) | toJson }}
{{- end }}

{{/* Ends with the list of mounts, so that more can follow. */}}
{{- define "lodestone.container" -}}
{{- $values := (first .).Values -}}
image: {{ $values.image.repository }}:{{ $values.image.tag | default (first .).Chart.AppVersion }}
imagePullPolicy: {{ $values.image.pullPolicy }}
securityContext: {{ toJson $values.securityContext }}
resources: {{ toJson (index $values (last .)).resources }}
env:
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: AWS_EC2_METADATA_DISABLED, value: "true"}
  {{- if and (ne (last .) "store") (include "lodestone.usesGkeIdentity" (first .)) }}
  - {name: GCE_METADATA_HOST, value: metadata.google.internal}
  {{- end }}
  {{- with $values.env }}{{ toYaml . | nindent 2 }}{{ end }}
volumeMounts:
  - {name: scratch, mountPath: /tmp}
{{- end }}

{{- define "lodestone.workerPod" -}}
metadata: {{- include "lodestone.podMetadata" . | nindent 2 }}
spec:
  {{- include "lodestone.podSpec" . | nindent 2 }}
  containers:
    - name: lodestone
      {{- include "lodestone.container" . | nindent 6 }}
{{- end }}

{{/* Takes the root. Not empty if pods get their tokens from GKE's metadata server, and env names no other. */}}
{{- define "lodestone.usesGkeIdentity" -}}
{{- $identity := .Values.workloadIdentity | default dict }}
{{- $uses := $identity.gke }}
{{- range list $identity.operatorAccountAnnotations $identity.jobAccountAnnotations }}
{{- $uses = or $uses (hasKey (. | default dict) "iam.gke.io/gcp-service-account") }}
{{- end }}
{{- range .Values.env }}{{ $uses = and $uses (ne .name "GCE_METADATA_HOST") }}{{ end }}
{{- if and $uses $identity.namespaces }}yes{{ end }}
{{- end }}

{{/* Takes the root. */}}
{{- define "lodestone.roleName" -}}
{{ .Release.Name }}-operator.{{ .Release.Namespace }}
{{- end }}

{{/*
Takes the root and a served namespace. Not empty if an upgrade finds that namespace deleted. The operator's account is
not found in a first installation, nor when Helm renders without a cluster: then every namespace counts as present.
*/}}
{{- define "lodestone.isGone" -}}
{{- $root := first . }}{{ $namespace := last . }}
{{- if and $namespace $root.Release.IsUpgrade (lookup "v1" "ServiceAccount" $root.Release.Namespace (print $root.Release.Name "-operator")) }}
{{- if not (lookup "rbac.authorization.k8s.io/v1" "Role" $namespace (include "lodestone.roleName" $root)) }}
{{- if ne (lookup "v1" "Namespace" "" $namespace | dig "status" "phase" "") "Active" }}gone{{ end }}
{{- end }}
{{- end }}
{{- end }}
