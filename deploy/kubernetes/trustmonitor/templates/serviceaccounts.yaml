{{- $running := dict "coordinator" .Values.coordinator.enabled "agents" .Values.agents.regions "discovery" .Values.discovery.enabled }}
{{- range $component, $runs := $running }}
{{- $account := include "trustmonitor.serviceAccount" (list $ $component) | fromYaml }}
{{- if and $runs $account.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "trustmonitor.serviceAccountName" (list $ $component) | quote }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ trimSuffix "s" $component }}
  {{- with $account.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}
