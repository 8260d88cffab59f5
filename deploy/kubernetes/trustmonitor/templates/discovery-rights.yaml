{{- if .Values.discovery.enabled }}
{{- $name := printf "%s-discovery" (include "trustmonitor.fullname" .) }}
{{- if .Values.discovery.installCrd }}
{{ .Files.Get "files/monitor-crd.yaml" }}
{{- end }}
{{- $account := required "discovery.serviceAccount.name: name the account that gets the rights, or set create to true" (include "trustmonitor.serviceAccountName" (list . "discovery")) }}
{{- /* A Role in each listed namespace, or else one ClusterRole. */}}
{{- $role := printf "%s-%s" $name .Release.Namespace }}
{{- range $namespace := default (list "") .Values.discovery.namespaces }}
{{- $kind := ternary "ClusterRole" "Role" (empty $namespace) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $role }}
  {{- with $namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: discovery
rules:
  - { apiGroups: [''], resources: [services], verbs: [list, watch] }
  - { apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch] }
  - { apiGroups: [gateway.networking.k8s.io], resources: [gateways, httproutes, grpcroutes], verbs: [list, watch] }
  - { apiGroups: [traefik.io], resources: [ingressroutes], verbs: [list, watch] }
  - { apiGroups: [discovery.trustmonitor], resources: [monitors], verbs: [list, watch] }
  - { apiGroups: [discovery.trustmonitor], resources: [monitors/status], verbs: [patch] }
  - apiGroups: ['']
    resources: [secrets]
    resourceNames: {{ $.Values.discovery.secrets | default (list "trustmonitor-credentials") | toJson }}
    verbs: [get]
  - { apiGroups: [''], resources: [events], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $role }}
  {{- with $namespace }}
  namespace: {{ . | quote }}
  {{- end }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: discovery
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $account | quote }}, namespace: {{ $.Release.Namespace | quote }} }
{{- end }}
{{- end }}
