{{- define "trustmonitor.fullname" -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 40 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 40 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "trustmonitor.selector" -}}
app.kubernetes.io/name: {{ default .Chart.Name .Values.nameOverride }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "trustmonitor.labels" -}}
{{ include "trustmonitor.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- include "trustmonitor.extraLabels" (list . dict) }}
{{- end -}}

{{/* Takes (list $ LABELS), and adds commonLabels. */}}
{{- define "trustmonitor.extraLabels" -}}
{{- range $name, $value := merge dict (default dict (last .)) (default dict (first .).Values.commonLabels) }}
{{- if regexMatch "^(app.kubernetes.io/(name|instance|component|version|managed-by)$|helm.sh/chart$|trustmonitor/)" $name }}
{{- fail (printf "commonLabels and podLabels: the chart sets %s itself; choose another label" $name) }}
{{- end }}
{{ $name | quote }}: {{ include "trustmonitor.text" $value }}
{{- end }}
{{- end -}}

{{/* A value as a quoted string. Helm reads every number as a float, which toString prints as 5.36870912e+08. */}}
{{- define "trustmonitor.text" -}}
{{ ternary . (toJson .) (kindIs "string" .) | quote }}
{{- end -}}

{{/* `helm upgrade --reuse-values` from an earlier chart leaves out `standalone`. */}}
{{- define "trustmonitor.isStandalone" -}}
{{- if (.Values.standalone).enabled -}}
{{- if not .Values.coordinator.enabled -}}
{{- fail "standalone.enabled: its pod is the coordinator; leave coordinator.enabled on" -}}
{{- end -}}
yes
{{- end -}}
{{- end -}}

{{- define "trustmonitor.image" -}}
{{- with .Values.image -}}
{{- if .digest -}}
{{ .repository }}@{{ .digest }}
{{- else -}}
{{ .repository }}:{{ .tag | default (print $.Chart.AppVersion (ternary "" "-standalone" (empty (include "trustmonitor.isStandalone" $)))) }}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "trustmonitor.apiUrl" -}}
{{- if .Values.agents.apiUrl -}}
{{ .Values.agents.apiUrl }}
{{- else if .Values.coordinator.enabled -}}
{{- /* Not publicUrl: the NetworkPolicy lets agents reach the coordinators' pods, and no ingress. */ -}}
http://{{ include "trustmonitor.fullname" . }}.{{ .Release.Namespace }}.svc:{{ .Values.coordinator.service.port }}
{{- else if .Values.coordinator.publicUrl -}}
{{ .Values.coordinator.publicUrl }}
{{- else if .Values.agents.regions -}}
{{- fail "agents.apiUrl: this release has agents and no coordinator; name the API that they join at" -}}
{{- end -}}
{{- end -}}

{{/* The pod's security context: non-root and unprivileged. */}}
{{- define "trustmonitor.podSecurityDefaults" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
# Otherwise each start would make the private keys group-readable.
fsGroupChangePolicy: OnRootMismatch
seccompProfile: { type: RuntimeDefault }
{{- end -}}

{{- define "trustmonitor.containerSecurityDefaults" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end -}}

{{/* Takes (list DEFAULTS-AS-YAML GIVEN). A given field replaces its default, and null removes it. */}}
{{- define "trustmonitor.override" -}}
{{- $all := fromYaml (first .) }}
{{- range $name, $value := last . }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $all $name }}{{ else }}{{ $_ := set $all $name $value }}{{ end }}
{{- end }}
{{- toYaml $all }}
{{- end -}}

{{/* These take the values of one component. */}}
{{- define "trustmonitor.podSecurity" -}}
{{ include "trustmonitor.override" (list (include "trustmonitor.podSecurityDefaults" .) .podSecurityContext) }}
{{- end -}}

{{- define "trustmonitor.containerSecurity" -}}
{{ include "trustmonitor.override" (list (include "trustmonitor.containerSecurityDefaults" .) .securityContext) }}
{{- end -}}

{{/* Goes at the end of a container's `env`, indented as that key. */}}
{{- define "trustmonitor.extraEnv" -}}
{{- range .extraEnv }}
  - name: {{ .name | quote }}
    {{- if hasKey . "value" }}
    value: {{ include "trustmonitor.text" .value }}
    {{- end }}
    {{- with .valueFrom }}
    valueFrom: {{ toJson . }}
    {{- end }}
{{- end }}
{{- with .extraEnvFrom }}
envFrom: {{ toJson . }}
{{- end }}
{{- end -}}

{{/* Takes (list $ COMPONENT). Empty for the namespace's default account. */}}
{{- define "trustmonitor.serviceAccountName" -}}
{{- $account := include "trustmonitor.serviceAccount" . | fromYaml }}
{{- if $account.name }}{{ $account.name }}
{{- else if $account.create }}{{ include "trustmonitor.fullname" (first .) }}-{{ last . }}
{{- end }}
{{- end -}}

{{/* `helm upgrade --reuse-values` leaves out the defaults that an earlier chart lacked. */}}
{{- define "trustmonitor.serviceAccount" -}}
{{ include "trustmonitor.override" (list (printf "create: %t" (eq (last .) "discovery")) (index (first .).Values (last .)).serviceAccount) }}
{{- end -}}

{{/* The broker's CA: volume, mount and variable. */}}
{{- define "trustmonitor.hasCa" -}}
{{- if and .Values.ca.secret .Values.ca.configMap -}}
{{- fail "ca: name a Secret or a ConfigMap, not both" -}}
{{- end -}}
{{- if or .Values.ca.secret .Values.ca.configMap }}yes{{ end -}}
{{- end -}}

{{- define "trustmonitor.caVolume" -}}
- name: ca
  {{- if .Values.ca.secret }}
  secret:
    secretName: {{ .Values.ca.secret }}
    items: [{ key: {{ .Values.ca.key | quote }}, path: ca.pem }]
  {{- else }}
  configMap:
    name: {{ .Values.ca.configMap }}
    items: [{ key: {{ .Values.ca.key | quote }}, path: ca.pem }]
  {{- end }}
{{- end -}}

{{- define "trustmonitor.caMount" -}}
- { name: ca, mountPath: /run/trustmonitor/ca, readOnly: true }
{{- end -}}

{{/* A map of settings as variables, in the order of their names. */}}
{{- define "trustmonitor.settings" -}}
{{- range $name, $value := . }}
- name: {{ $name }}
  value: {{ include "trustmonitor.text" $value }}
{{- end }}
{{- end -}}
