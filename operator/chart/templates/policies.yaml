{{- range $name := list "operator" "store" }}
{{- $component := list $ $name }}
{{- if (index $.Values $name).enabled }}
{{- if $.Values.podDisruptionBudget.enabled }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "lodestone.metadata" $component | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "lodestone.selector" $component | nindent 6 }}
{{- end }}
{{- if $.Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "lodestone.metadata" $component | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "lodestone.selector" $component | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    {{- with $.Values.networkPolicy.monitoring }}
    - {ports: [{port: metrics}], from: {{ toJson . }}}
    {{- end }}
    {{- if eq $name "store" }}
    - ports: [{port: peer}]
      from:
        - podSelector:
            matchLabels: {{- include "lodestone.selector" $component | nindent 14 }}
    - ports: [{port: client}]
      from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: lodestone}}
        {{- with $.Values.networkPolicy.clients }}{{ toYaml . | nindent 8 }}{{ end }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
