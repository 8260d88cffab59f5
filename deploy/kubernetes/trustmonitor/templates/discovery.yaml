{{- if .Values.discovery.enabled }}
{{- $of := .Values.discovery }}
{{- $name := printf "%s-discovery" (include "trustmonitor.fullname" .) }}
{{- $hasCa := include "trustmonitor.hasCa" . }}
{{- $apiUrl := required "agents.apiUrl: this release has discovery and no coordinator; name the API" (include "trustmonitor.apiUrl" .) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" . | nindent 4 }}
    app.kubernetes.io/component: discovery
spec:
  # One is enough: monitors go on without it, and it keeps no state.
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels:
      {{- include "trustmonitor.selector" . | nindent 6 }}
      app.kubernetes.io/component: discovery
  template:
    metadata:
      labels:
        {{- include "trustmonitor.selector" . | nindent 8 }}
        app.kubernetes.io/component: discovery
        {{- include "trustmonitor.extraLabels" (list $ $of.podLabels) | nindent 8 }}
      {{- with $of.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- with include "trustmonitor.serviceAccountName" (list $ "discovery") }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      enableServiceLinks: false
      securityContext:
        {{- include "trustmonitor.podSecurity" $of | nindent 8 }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: discovery
          image: {{ include "trustmonitor.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [trustmonitor, discover]
          args:
            - kubernetes
            - --owner={{ required "discovery.owner: name this cluster, such as kubernetes/production" $of.owner }}
            - --grace={{ $of.grace }}
            {{- if $of.all }}
            - --all
            {{- end }}
            {{- range $of.secrets }}
            - --secret={{ . }}
            {{- end }}
            {{- range $of.namespaces }}
            - --namespace={{ . }}
            {{- end }}
          env:
            - { name: TM_URL, value: {{ $apiUrl | quote }} }
            - { name: TM_TOKEN_FILE, value: /run/trustmonitor/discovery/token }
            {{- if $hasCa }}
            - { name: NODE_EXTRA_CA_CERTS, value: /run/trustmonitor/ca/ca.pem }
            {{- end }}
          {{- include "trustmonitor.extraEnv" $of | nindent 10 }}
          resources:
            {{- toYaml $of.resources | nindent 12 }}
          securityContext:
            {{- include "trustmonitor.containerSecurity" $of | nindent 12 }}
          volumeMounts:
            - { name: token, mountPath: /run/trustmonitor/discovery, readOnly: true }
            {{- if $hasCa }}
            {{- include "trustmonitor.caMount" . | nindent 12 }}
            {{- end }}
            {{- with $of.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: token
          secret:
            secretName: {{ $of.tokenSecret }}
            items: [{ key: {{ $of.tokenKey | quote }}, path: token }]
            defaultMode: 0440
        {{- if $hasCa }}
        {{- include "trustmonitor.caVolume" . | nindent 8 }}
        {{- end }}
        {{- with $of.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $of.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $of.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" . | nindent 4 }}
    app.kubernetes.io/component: discovery
spec:
  podSelector:
    matchLabels:
      {{- include "trustmonitor.selector" . | nindent 6 }}
      app.kubernetes.io/component: discovery
  policyTypes: [Ingress, Egress]
  egress:
    {{- include "trustmonitor.dns" . | nindent 4 }}
    - ports:
        {{- range .Values.networkPolicy.discoveryPorts }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
{{- end }}
{{- end }}
