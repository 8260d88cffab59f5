{{- with .Values.coordinator }}
{{- if .enabled }}
{{- $name := include "trustmonitor.fullname" $ }}
{{- $hasCa := include "trustmonitor.hasCa" $ }}
{{- $isStandalone := include "trustmonitor.isStandalone" $ }}
apiVersion: apps/v1
kind: {{ if $isStandalone }}StatefulSet{{ else }}Deployment{{ end }}
metadata:
  name: {{ $name }}
  labels:
    {{- include "trustmonitor.labels" $ | nindent 4 }}
    app.kubernetes.io/component: coordinator
spec:
  {{- if $isStandalone }}
  replicas: 1
  serviceName: {{ $name }}
  # With OrderedReady, a pod that cannot start would also block the upgrade that fixes it.
  podManagementPolicy: Parallel
  # Helm does not own the claim, so uninstalling keeps the data and the keys.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with ($.Values.standalone.storage).className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ ($.Values.standalone.storage).size | default "10Gi" }} }
  {{- else }}
  replicas: {{ .replicas }}
  # Start each new pod before stopping an old one.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  {{- end }}
  selector:
    matchLabels:
      {{- include "trustmonitor.selector" $ | nindent 6 }}
      app.kubernetes.io/component: coordinator
  template:
    metadata:
      labels:
        {{- include "trustmonitor.selector" $ | nindent 8 }}
        app.kubernetes.io/component: coordinator
        {{- include "trustmonitor.extraLabels" (list $ .podLabels) | nindent 8 }}
      annotations:
        # Read only at startup, so a change must replace the pod.
        checksum/gate: {{ .gate.stages | toJson | sha256sum }}
        {{- with .podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- with include "trustmonitor.serviceAccountName" (list $ "coordinator") }}
      serviceAccountName: {{ . | quote }}
      {{- end }}
      enableServiceLinks: false
      # The delay of preStop, and a graceful shutdown of at most 10 s. PostgreSQL takes longer.
      terminationGracePeriodSeconds: {{ if $isStandalone }}60{{ else }}30{{ end }}
      securityContext:
        {{- include "trustmonitor.podSecurity" . | nindent 8 }}
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key := list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - maxSkew: 1
          topologyKey: {{ $key }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "trustmonitor.selector" $ | nindent 14 }}
              app.kubernetes.io/component: coordinator
        {{- end }}
      containers:
        - name: coordinator
          image: {{ include "trustmonitor.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- $own := printf "http://%s.%s.svc:%v" $name $.Release.Namespace .service.port }}
          {{- if $isStandalone }}
          {{- /* Without an address, people come through `kubectl port-forward`. Agents in the cluster need the Service. */}}
          {{- if not $.Values.agents.regions }}{{ $own = "http://localhost:7070" }}{{ end }}
          env:
          {{- else }}
          # Run it directly: the image's default command would start it as a child process.
          command: [node, /opt/trustmonitor/packages/coordinator/dist/main.js]
          env:
            - { name: DATABASE_URL_FILE, value: /run/trustmonitor/database/url }
            - { name: TM_NATS_URL, value: {{ .natsUrl | quote }} }
            {{- with .natsAdvertise }}
            - { name: TM_NATS_ADVERTISE, value: {{ . | quote }} }
            {{- end }}
            - { name: TM_NETWORK, value: {{ $.Values.network | quote }} }
            - { name: TM_STATE_FILE, value: /tmp/coordinator.state }
            - { name: TM_CACHE_DIR, value: /var/tmp/trustmonitor }
            - { name: TM_ROOT_FILE, value: /run/trustmonitor/keys/root.json }
            - { name: TM_KEYRING_FILE, value: /run/trustmonitor/keys/keyring.json }
            - { name: TM_REPORT_KEY_FILE, value: /run/trustmonitor/keys/coordinator-report.key }
            - { name: TM_LOG_KEY_FILE, value: /run/trustmonitor/keys/log.key }
            - { name: TM_PUSH_KEY_FILE, value: /run/trustmonitor/keys/push.key }
            - { name: TM_ENROLMENT_KEY_FILE, value: /run/trustmonitor/keys/enrolment.key }
            - { name: TM_NATS_SEED_FILE, value: /run/trustmonitor/keys/coordinator.nk }
            - { name: TM_NATS_ACCOUNT_SEED_FILE, value: /run/trustmonitor/keys/nats-account.nk }
            - { name: TM_ADMIN_TOKEN_FILE, value: /run/trustmonitor/keys/admin.token }
            - { name: TM_SECRET_KEY_FILE, value: /run/trustmonitor/keys/secret.key }
          {{- end }}
            - { name: TM_HTTP_ADDR, value: '0.0.0.0:7070' }
            - { name: TM_PUBLIC_URL, value: {{ default $own .publicUrl | quote }} }
            {{- with .trustedProxies }}
            - { name: TM_TRUSTED_PROXIES, value: {{ join "," . | quote }} }
            {{- end }}
            {{- if $hasCa }}
            - { name: NODE_EXTRA_CA_CERTS, value: /run/trustmonitor/ca/ca.pem }
            {{- end }}
            {{- if .gate.stages }}
            - { name: TM_GATE_FILE, value: /run/trustmonitor/gate/stages.json }
            {{- end }}
            {{- with .gate.opaUrl }}
            - { name: TM_OPA_URL, value: {{ . | quote }} }
            {{- end }}
            {{- if .gate.opaTokenSecret }}
            - { name: TM_OPA_TOKEN_FILE, value: /run/trustmonitor/opa/token }
            {{- end }}
            {{- if .deadMan.secret }}
            - name: TM_DEADMAN_URL
              valueFrom:
                secretKeyRef: { name: {{ .deadMan.secret }}, key: {{ .deadMan.key | quote }} }
            {{- end }}
            {{- if .remoteWrite.secret }}
            - name: TM_REMOTE_WRITE_URL
              valueFrom:
                secretKeyRef: { name: {{ .remoteWrite.secret }}, key: {{ .remoteWrite.key | quote }} }
            {{- end }}
            {{- if .databaseReplica.secret }}
            - name: TM_DATABASE_REPLICA_URL
              valueFrom:
                secretKeyRef: { name: {{ .databaseReplica.secret }}, key: {{ .databaseReplica.key | quote }} }
            {{- end }}
            {{- if .oidc.secret }}
            - { name: TM_OIDC_CLIENT_SECRET_FILE, value: /run/trustmonitor/oidc/client-secret }
            {{- end }}
            {{- include "trustmonitor.settings" .settings | nindent 12 }}
          {{- include "trustmonitor.extraEnv" . | nindent 10 }}
          ports:
            - { name: http, containerPort: 7070, protocol: TCP }
          {{- if not $isStandalone }}
          # Nodes and ingress controllers still send new connections for a moment after a pod's deletion.
          # The built-in `sleep` action would need Kubernetes 1.30.
          lifecycle:
            preStop: { exec: { command: [sleep, '10'] } }
          {{- end }}
          # A coordinator listens once its database answers and is migrated. A restart would speed up neither.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 43200
          # Without the scope, lost agents or a lost broker would take the API away.
          readinessProbe:
            httpGet: { path: '/readyz?scope=api', port: http }
            periodSeconds: 5
            timeoutSeconds: 4
          {{- /* A standalone pod restarts its own processes, and its PostgreSQL must not be killed for a slow coordinator. */}}
          {{- if not $isStandalone }}
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 4
            failureThreshold: 6
          {{- end }}
          resources:
            {{- toYaml .resources | nindent 12 }}
          securityContext:
            {{- include "trustmonitor.containerSecurity" . | nindent 12 }}
          volumeMounts:
            {{- if $isStandalone }}
            - { name: data, mountPath: /var/lib/trustmonitor }
            {{- else }}
            - { name: keys, mountPath: /run/trustmonitor/keys, readOnly: true }
            - { name: database, mountPath: /run/trustmonitor/database, readOnly: true }
            {{- end }}
            - { name: tmp, mountPath: /tmp }
            - { name: cache, mountPath: /var/tmp }
            {{- if $hasCa }}
            {{- include "trustmonitor.caMount" $ | nindent 12 }}
            {{- end }}
            {{- if .gate.stages }}
            - { name: gate, mountPath: /run/trustmonitor/gate, readOnly: true }
            {{- end }}
            {{- if .gate.opaTokenSecret }}
            - { name: opa, mountPath: /run/trustmonitor/opa, readOnly: true }
            {{- end }}
            {{- if .oidc.secret }}
            - { name: oidc, mountPath: /run/trustmonitor/oidc, readOnly: true }
            {{- end }}
            {{- with .extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if not $isStandalone }}
        # Key files may be group-readable if root owns them (docs/keys.md).
        - name: keys
          secret: { secretName: {{ .keysSecret }}, defaultMode: 0440 }
        - name: database
          secret:
            secretName: {{ .database.secret }}
            defaultMode: 0440
            items: [{ key: {{ .database.key | quote }}, path: url }]
        {{- end }}
        - name: tmp
          emptyDir: {{ if $isStandalone }}{}{{ else }}{ medium: Memory, sizeLimit: 64Mi }{{ end }}
        # The downloads that it hands out, with Node.js for four platforms.
        - name: cache
          emptyDir: { sizeLimit: 1Gi }
        {{- if $hasCa }}
        {{- include "trustmonitor.caVolume" $ | nindent 8 }}
        {{- end }}
        {{- if .gate.stages }}
        - name: gate
          configMap: { name: {{ $name }}-gate }
        {{- end }}
        {{- if .gate.opaTokenSecret }}
        - name: opa
          secret:
            secretName: {{ .gate.opaTokenSecret }}
            defaultMode: 0440
            items: [{ key: {{ .gate.opaTokenKey | quote }}, path: token }]
        {{- end }}
        {{- if .oidc.secret }}
        - name: oidc
          secret:
            secretName: {{ .oidc.secret }}
            defaultMode: 0440
            items: [{ key: {{ .oidc.key | quote }}, path: client-secret }]
        {{- end }}
        {{- with .extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
