{{- $name := include "trustmonitor.fullname" . }}
{{- $agents := .Values.agents }}
{{- with .Values.networkPolicy }}
{{- if .enabled }}
{{- if $.Values.coordinator.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
spec:
  podSelector:
    matchLabels:
      {{- include "trustmonitor.selector" $ | nindent 6 }}
      app.kubernetes.io/component: coordinator
  policyTypes: [Ingress, Egress]
  ingress:
    # The API and metrics share a port, so it is open to all unless the API is restricted.
    - ports: [{ port: 7070, protocol: TCP }]
      {{- if .apiFrom }}
      from:
        {{- toYaml (concat .apiFrom .metricsFrom) | nindent 8 }}
        - podSelector:
            matchLabels:
              {{- include "trustmonitor.selector" $ | nindent 14 }}
              app.kubernetes.io/component: agent
        {{- if $.Values.discovery.enabled }}
        - podSelector:
            matchLabels:
              {{- include "trustmonitor.selector" $ | nindent 14 }}
              app.kubernetes.io/component: discovery
        {{- end }}
      {{- end }}
  egress:
    {{- if include "trustmonitor.isStandalone" $ }}
    # Its agent checks any address and port, also in the cluster, as far as its own guard allows.
    - {}
    {{- else }}
    {{- include "trustmonitor.dns" $ | nindent 4 }}
    - ports: [{ port: {{ .nats.port }}, protocol: TCP }]
      {{- with .nats.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports: [{ port: {{ .postgres.port }}, protocol: TCP }]
      {{- with .postgres.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- with .notifyPorts }}
    - ports:
        {{- range . }}
        - { port: {{ . }}, protocol: TCP }
        {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
{{- range $region := $agents.regions }}
{{- $allowed := default $agents.allowTargets $region.allowTargets }}
{{- if and $region.private (not $allowed) }}
{{- /* What the agent itself allows, once the root key has signed that its region is private. */}}
{{- $allowed = list "10.0.0.0/8" "172.16.0.0/12" "192.168.0.0/16" }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}-{{ $region.name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: agent
    trustmonitor/region: {{ $region.name | quote }}
spec:
  podSelector:
    matchLabels:
      {{- include "trustmonitor.selector" $ | nindent 6 }}
      app.kubernetes.io/component: agent
      trustmonitor/region: {{ $region.name | quote }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports: [{ port: 9464, protocol: TCP }]
      {{- with $.Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  egress:
    {{- include "trustmonitor.dns" $ | nindent 4 }}
    - ports: [{ port: {{ $.Values.networkPolicy.nats.port }}, protocol: TCP }]
      {{- with $.Values.networkPolicy.nats.to }}
      to:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if $.Values.coordinator.enabled }}
    - ports: [{ port: 7070, protocol: TCP }]
      to:
        - podSelector:
            matchLabels:
              {{- include "trustmonitor.selector" $ | nindent 14 }}
              app.kubernetes.io/component: coordinator
    {{- end }}
    # Agents check public addresses on any port.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except:
              {{- toYaml $.Values.networkPolicy.forbidden | nindent 14 }}
        - ipBlock:
            cidr: ::/0
            except:
              {{- toYaml $.Values.networkPolicy.forbidden6 | nindent 14 }}
        {{- range $allowed }}
        {{- if contains "/" . }}
        - ipBlock: { cidr: {{ . | quote }} }
        {{- else if contains ":" . }}
        - ipBlock: { cidr: {{ printf "%s/128" (trimAll "[]" .) | quote }} }
        {{- else if regexMatch `^\d+(\.\d+){3}$` . }}
        - ipBlock: { cidr: {{ printf "%s/32" . | quote }} }
        {{- end }}
        {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- define "trustmonitor.dns" -}}
- ports:
    - { port: 53, protocol: UDP }
    - { port: 53, protocol: TCP }
{{- end -}}
