{{- with .Values.coordinator }}
{{- if .enabled }}
{{- $name := include "trustmonitor.fullname" $ }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
  {{- with .service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .service.type }}
  ports:
    - { name: http, port: {{ .service.port }}, targetPort: http, protocol: TCP }
  selector:
    {{- include "trustmonitor.selector" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
{{- if not (include "trustmonitor.isStandalone" $) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
spec:
  # With minAvailable, a single replica would block every drain.
  maxUnavailable: 1
  # A pod that has lost the database may not be ready, but its node must still drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "trustmonitor.selector" $ | nindent 6 }}
      app.kubernetes.io/component: coordinator
{{- end }}
{{- if .gate.stages }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-gate
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
data:
  stages.json: {{ dict "stages" .gate.stages | toJson | quote }}
{{- end }}
{{- if .ingress.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
  {{- with .ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .ingress.tlsSecret }}
  tls:
    - hosts: [{{ $.Values.coordinator.ingress.host | quote }}]
      secretName: {{ . }}
  {{- end }}
  rules:
    - host: {{ .ingress.host | quote }}
      http:
        paths:
          - path: {{ (urlParse .publicUrl).path | trimSuffix "/" | default "/" | quote }}
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port: { name: http }
{{- end }}
{{- end }}
{{- end }}
