{{- $name := include "trustmonitor.fullname" . }}
{{- $agents := .Values.agents }}
{{- $hasCa := include "trustmonitor.hasCa" . }}
{{- if $agents.regions }}
{{- $apiUrl := include "trustmonitor.apiUrl" . }}
# Gives pods stable names. Agents accept connections only for metrics.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-agents
  labels:
    {{- include "trustmonitor.labels" . | nindent 4 }}
    app.kubernetes.io/component: agent
spec:
  clusterIP: None
  # Include pods that are still waiting for the broker.
  publishNotReadyAddresses: true
  ports:
    - { name: metrics, port: 9464, targetPort: metrics, protocol: TCP }
  selector:
    {{- include "trustmonitor.selector" . | nindent 4 }}
    app.kubernetes.io/component: agent
{{- range $region := $agents.regions }}
{{- $of := mergeOverwrite (deepCopy (omit $agents "regions" "nodeSelector" "tolerations" "affinity" "resources")) $region }}
{{- if gt (len (printf "%s-%s" $name $region.name)) 52 }}
{{- fail (printf "agents.regions: %s-%s is too long for a StatefulSet: 52 characters at most" $name $region.name) }}
{{- end }}
{{- $permanent := int (dig "replicas" 1 $region) }}
{{- if not (or $permanent $region.ephemeral) }}
{{- fail (printf "agents.regions: %s has no agents: set replicas to 1 or more, or add ephemeral" $region.name) }}
{{- end }}
{{- range $isEphemeral := list false true }}
{{- if ternary $region.ephemeral $permanent $isEphemeral }}
{{- $own := dict "app.kubernetes.io/component" "agent" "trustmonitor/region" $region.name }}
{{- if $isEphemeral }}
{{- $_ := set $own "trustmonitor/ephemeral" "true" }}
{{- end }}
---
# A permanent agent's keys, spool and witness state must belong to exactly one pod. An ephemeral one keeps nothing.
apiVersion: apps/v1
kind: {{ ternary "Deployment" "StatefulSet" $isEphemeral }}
metadata:
  name: {{ $name }}-{{ $region.name }}{{ ternary "-ephemeral" "" $isEphemeral }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    {{- toYaml $own | nindent 4 }}
    trustmonitor/group: {{ $region.group | quote }}
spec:
  {{- if not $isEphemeral }}
  replicas: {{ $permanent }}
  serviceName: {{ $name }}-agents
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  {{- else if hasKey $region.ephemeral "replicas" }}
  replicas: {{ $region.ephemeral.replicas }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "trustmonitor.selector" $ | nindent 6 }}
      {{- toYaml $own | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "trustmonitor.selector" $ | nindent 8 }}
        {{- toYaml $own | nindent 8 }}
        trustmonitor/group: {{ $region.group | quote }}
        {{- include "trustmonitor.extraLabels" (list $ $of.podLabels) | nindent 8 }}
      {{- with $of.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- with include "trustmonitor.serviceAccountName" (list $ "agents") }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        {{- $security := include "trustmonitor.podSecurity" $agents | fromYaml }}
        {{- with $security }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey (default dict $agents.podSecurityContext) "sysctls") }}
        {{- $group := toJson (default $security.runAsGroup $security.fsGroup) }}
        # icmp checks, without a capability.
        sysctls:
          - { name: net.ipv4.ping_group_range, value: '{{ ternary "0 2147483647" (cat $group $group) (eq $group "null") }}' }
        {{- end }}
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $of.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "trustmonitor.selector" $ | nindent 14 }}
              {{- toYaml $own | nindent 14 }}
      {{- if not $isEphemeral }}
      initContainers:
        # Joins once under the pod's name. After that, the volume holds the agent's identity.
        - name: join
          image: {{ include "trustmonitor.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [/bin/sh, -euc]
          args:
            - |
              mkdir -p "$TM_DATA_DIR"
              # Some storage drivers add group permissions on mount, and agents refuse such keys.
              chmod -R go= "$TM_DATA_DIR"
              [ ! -e "$TM_DATA_DIR/agent.json" ] || exit 0
              token=/run/trustmonitor/join/$POD_NAME
              [ -s "$token" ] || echo "$POD_NAME waits for its join token, the key $POD_NAME of the Secret {{ $of.joinSecret }}"
              until [ -s "$token" ]; do sleep 2; done
              exec trustmonitor agent join --token-file "$token" --name "$POD_NAME"
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: TM_DATA_DIR, value: /var/lib/trustmonitor/agent }
            - { name: TM_URL, value: {{ $apiUrl | quote }} }
            {{- if $hasCa }}
            - { name: NODE_EXTRA_CA_CERTS, value: /run/trustmonitor/ca/ca.pem }
            {{- end }}
          {{- include "trustmonitor.extraEnv" $of | nindent 10 }}
          resources:
            {{- toYaml (default $agents.resources $region.resources) | nindent 12 }}
          securityContext:
            {{- include "trustmonitor.containerSecurity" $agents | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/trustmonitor }
            - { name: join, mountPath: /run/trustmonitor/join, readOnly: true }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasCa }}
            {{- include "trustmonitor.caMount" $ | nindent 12 }}
            {{- end }}
            {{- with $of.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- end }}
      containers:
        - name: agent
          image: {{ include "trustmonitor.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [node, /opt/trustmonitor/packages/agent/dist/main.js]
          env:
            {{- if $isEphemeral }}
            - name: TM_JOIN_TOKEN
              valueFrom: { secretKeyRef: { name: {{ $region.ephemeral.tokenSecret | quote }}, key: token } }
            - { name: TM_API_URL, value: {{ $apiUrl | quote }} }
            {{- end }}
            # Joining saved the network, region, name, broker and log key to agent.json.
            - { name: TM_DATA_DIR, value: /var/lib/trustmonitor/agent }
            - { name: TM_METRICS_ADDR, value: '0.0.0.0:9464' }
            - { name: TM_CANARIES, value: {{ join "," $of.canaries | quote }} }
            {{- with $of.allowTargets }}
            - { name: TM_ALLOW_TARGETS, value: {{ join "," . | quote }} }
            {{- end }}
            {{- with $agents.natsUrl }}
            - { name: TM_NATS_URL, value: {{ . | quote }} }
            {{- end }}
            {{- if $hasCa }}
            - { name: NODE_EXTRA_CA_CERTS, value: /run/trustmonitor/ca/ca.pem }
            {{- end }}
            {{- include "trustmonitor.settings" $of.settings | nindent 12 }}
          {{- include "trustmonitor.extraEnv" $of | nindent 10 }}
          ports:
            - { name: metrics, containerPort: 9464, protocol: TCP }
          # Ready once connected to the broker, so a broken update stops at the first pod. There is no
          # liveness probe: waiting for the broker is healthy, and the coordinator reports a hung agent.
          readinessProbe:
            httpGet: { path: /metrics, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 4
          resources:
            {{- toYaml (default $agents.resources $region.resources) | nindent 12 }}
          securityContext:
            {{- include "trustmonitor.containerSecurity" $agents | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/trustmonitor }
            - { name: tmp, mountPath: /tmp }
            {{- if $hasCa }}
            {{- include "trustmonitor.caMount" $ | nindent 12 }}
            {{- end }}
            {{- with $of.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if $isEphemeral }}
        - name: data
          emptyDir: { sizeLimit: {{ $of.storage.size }} }
        {{- else }}
        - name: join
          # Optional, so it can be deleted once all agents have joined.
          secret: { secretName: {{ $of.joinSecret }}, optional: true, defaultMode: 0440 }
        {{- end }}
        - name: tmp
          emptyDir: { medium: Memory, sizeLimit: 64Mi }
        {{- if $hasCa }}
        {{- include "trustmonitor.caVolume" $ | nindent 8 }}
        {{- end }}
        {{- with $of.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with (default $agents.nodeSelector $region.nodeSelector) }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with (default $agents.tolerations $region.tolerations) }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with (default $agents.affinity $region.affinity) }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- if not $isEphemeral }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "trustmonitor.selector" $ | nindent 10 }}
          {{- toYaml $own | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $of.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: { storage: {{ $of.storage.size }} }
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
