{{- include "keelson.resolve" . -}}
{{- include "keelson.validate" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "keelson.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "keelson.fullname" . }}-headless
  replicas: {{ .Values.replicaCount }}
  # The first members wait for each other. It cannot be changed later, so it is the same for one member.
  podManagementPolicy: Parallel
  {{- /* With the feature gate MaxUnavailableStatefulSet, an unready pod holds up rollouts and rollbacks until it is deleted.
  Turning encryption on leaves the old pods unready until their turn, so delete those one at a time. */}}
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      {{- include "keelson.selectorLabels" . | nindent 6 }}
  {{- if and .Values.persistence.enabled (not .Values.persistence.existingClaim) }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: {{ .Values.persistence.whenDeleted }}
    whenScaled: Retain
  {{- end }}
  template:
    metadata:
      # Without the chart's version, which would replace the pod with each release of the chart.
      labels:
        {{- include "keelson.selectorLabels" . | nindent 8 }}
        app.kubernetes.io/component: store
        {{- with .Values.commonLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        kubectl.kubernetes.io/default-container: keelson
        {{- if .Values.metrics.annotations }}
        prometheus.io/scrape: "true"
        prometheus.io/scheme: http
        prometheus.io/port: {{ .Values.metrics.port | quote }}
        prometheus.io/path: /metrics
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "keelson.serviceAccountName" . }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "keelson.affinity" . }}
      affinity:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with include "keelson.topologySpread" . }}
      topologySpreadConstraints:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: keelson
          image: {{ include "keelson.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [/bin/sh, /etc/keelson/start/start, /etc/keelson/start/settings]
          args:
            - --name=$(POD_NAME)
            # A subdirectory, because the root of a volume belongs to the volume's driver.
            - --data-dir=/var/lib/keelson/data
            - --listen-client-urls={{ include "keelson.scheme" . }}://{{ .Values.listenAddress }}:2379
            - --advertise-client-urls={{ include "keelson.scheme" . }}://{{ include "keelson.podHost" . }}:2379
            - --initial-advertise-peer-urls={{ include "keelson.peerScheme" . }}://{{ include "keelson.podHost" . }}:2380
            - --initial-cluster-token={{ .Release.Namespace }}/{{ include "keelson.fullname" . }}
            {{- with include "keelson.peerArgs" . }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- with include "keelson.kubeArgs" . }}
            {{- . | nindent 12 }}
            {{- end }}
            - --listen-metrics-urls=http://{{ .Values.listenAddress }}:{{ .Values.metrics.port }}
            {{- with .Values.config }}
            - --quota-backend-bytes={{ int64 .quotaBackendBytes }}
            {{- if or .autoCompactionRetention (ne .autoCompactionMode "periodic") }}
            - --auto-compaction-mode={{ .autoCompactionMode }}
            {{- end }}
            {{- with .autoCompactionRetention }}
            - --auto-compaction-retention={{ . }}
            {{- end }}
            - --snapshot-count={{ int64 .snapshotCount }}
            - --max-request-bytes={{ int64 .maxRequestBytes }}
            - --log-level={{ .logLevel }}
            - --log-format={{ .logFormat }}
            {{- end }}
            {{- with .Values.tls }}
            {{- if .enabled }}
            - --cert-file=/etc/keelson/tls/{{ .certKey }}
            - --key-file=/etc/keelson/tls/{{ .keyKey }}
            - --tls-min-version={{ .minVersion }}
            {{- if .clientCertAuth }}
            - --client-cert-auth
            - --trusted-ca-file=/etc/keelson/client-ca/{{ .clientCA.key }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- with include "keelson.backupArgs" . | trim }}
            {{- . | nindent 12 }}
            {{- end }}
            # Without it, a kube-apiserver that uses the store reads everything again when a member restarts.
            - --watch-progress-notify-interval=5s
            {{- range .Values.extraArgs }}
            - {{ . | quote }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A stopping member serves until the Services have dropped it.
            - name: KEELSON_SHUTDOWN_DELAY_DURATION
              value: {{ min .Values.shutdownDelaySeconds (div .Values.terminationGracePeriodSeconds 2) }}s
            {{- if .Values.kube.enabled }}
            - name: KEELSON_ENABLE_PROXYING
              value: {{ .Values.kube.proxying | default false | quote }}
            {{- end }}
            {{- if .Values.allowUnauthenticatedEtcd }}
            - name: KEELSON_ALLOW_UNAUTHENTICATED_ETCD
              value: "true"
            {{- end }}
            {{- if .Generated.etcd }}
            # For `kubectl exec POD -- keelsonctl`.
            - name: KEELSONCTL_CACERT
              value: /etc/keelson/control/ca.crt
            - name: KEELSONCTL_CERT
              value: /etc/keelson/control/tls.crt
            - name: KEELSONCTL_KEY
              value: /etc/keelson/control/tls.key
            {{- else if not .Values.tls.enabled }}
            # In this form, the user's own flag or variable takes precedence.
            - name: ETCD_HOST_WHITELIST
              value: {{ include "keelson.etcdHosts" . | quote }}
            {{- end }}
            {{- if .Values.kube.encryption.existingSecret }}
            # As a variable, it also serves `kubectl exec POD -- keelsonctl kube`.
            - name: KEELSON_ENCRYPTION_PROVIDER_CONFIG
              value: /etc/keelson/encryption/config.yaml
            {{- end }}
            {{- with include "keelson.backupEnv" . }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if or .Values.backup.credentialsSecret .Values.extraEnvFrom }}
          envFrom:
            {{- with .Values.backup.credentialsSecret }}
            - secretRef:
                name: {{ . }}
            {{- end }}
            {{- with .Values.extraEnvFrom }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          ports:
            - name: client
              containerPort: 2379
              protocol: TCP
            {{- if eq (include "keelson.peersOpen" .) "true" }}
            - name: peer
              containerPort: 2380
              protocol: TCP
            {{- end }}
            {{- if .Values.kube.enabled }}
            - name: kube
              containerPort: 6443
              protocol: TCP
            {{- end }}
            - name: metrics
              containerPort: {{ .Values.metrics.port }}
              protocol: TCP
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            {{- toYaml .Values.startupProbe | nindent 12 }}
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            {{- toYaml .Values.livenessProbe | nindent 12 }}
          readinessProbe:
            httpGet:
              # A pod with a stalled disk uses up the disruption budget, so that no other one is evicted.
              path: /readyz?include=kubernetes&include=disk
              port: metrics
            {{- toYaml .Values.readinessProbe | nindent 12 }}
          lifecycle:
            # A rollout ignores the disruption budget, so the member waits while the quorum needs it.
            preStop:
              exec:
                command:
                  - keelsonctl
                  - pod
                  - pre-stop
                  - --command-timeout={{ max 1 (div .Values.terminationGracePeriodSeconds 3) }}s
                  - /etc/keelson/start/settings
                  - http://{{ ternary "127.0.0.1" .Values.listenAddress (eq .Values.listenAddress "0.0.0.0") }}:{{ .Values.metrics.port }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/keelson
            {{- include "keelson.clusterMounts" . | nindent 12 }}
            {{- if .Values.tls.enabled }}
            - name: server-tls
              mountPath: /etc/keelson/tls
              readOnly: true
            {{- if .Values.tls.clientCertAuth }}
            - name: client-ca
              mountPath: /etc/keelson/client-ca
              readOnly: true
            {{- end }}
            {{- end }}
            {{- if .Values.kube.encryption.existingSecret }}
            - name: encryption
              mountPath: /etc/keelson/encryption
              readOnly: true
            {{- end }}
            {{- if .Values.kube.oidcIssuers }}
            - name: authentication
              mountPath: /etc/keelson/authentication
              readOnly: true
            {{- end }}
            {{- if .Values.manifests }}
            - name: manifests
              mountPath: /etc/keelson/manifests
              readOnly: true
            {{- end }}
            {{- with include "keelson.backupMounts" . | trim }}
            {{- . | nindent 12 }}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "keelson.clusterVolumes" . | nindent 8 }}
        {{- with .Values.persistence }}
        {{- if not .enabled }}
        - name: data
          {{- if or .emptyDir.sizeLimit .emptyDir.medium }}
          emptyDir:
            {{- with .emptyDir.sizeLimit }}
            sizeLimit: {{ . }}
            {{- end }}
            {{- with .emptyDir.medium }}
            medium: {{ . }}
            {{- end }}
          {{- else }}
          emptyDir: {}
          {{- end }}
        {{- else if .existingClaim }}
        - name: data
          persistentVolumeClaim:
            claimName: {{ .existingClaim }}
        {{- end }}
        {{- end }}
        {{- with .Values.tls }}
        {{- if .enabled }}
        # Whole secrets, without subPath: the member reads renewed certificates by itself.
        - name: server-tls
          secret:
            secretName: {{ .serverSecretName }}
            defaultMode: 0440
            items:
              - key: {{ .certKey }}
                path: {{ .certKey }}
              - key: {{ .keyKey }}
                path: {{ .keyKey }}
        {{- if .clientCertAuth }}
        - name: client-ca
          secret:
            secretName: {{ .clientCA.secretName | default .serverSecretName }}
            defaultMode: 0440
            items:
              - key: {{ .clientCA.key }}
                path: {{ .clientCA.key }}
        {{- end }}
        {{- end }}
        {{- end }}
        {{- with .Values.kube.encryption.existingSecret }}
        - name: encryption
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        {{- if .Values.kube.oidcIssuers }}
        - name: authentication
          configMap:
            name: {{ include "keelson.fullname" . }}-authentication
        {{- end }}
        {{- if .Values.manifests }}
        - name: manifests
          secret:
            secretName: {{ include "keelson.fullname" . }}-manifests
            defaultMode: 0440
        {{- end }}
        {{- with include "keelson.backupVolumes" . | trim }}
        {{- . | nindent 8 }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if and .Values.persistence.enabled (not .Values.persistence.existingClaim) }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- include "keelson.selectorLabels" . | nindent 10 }}
          {{- with .Values.persistence.labels }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        {{- with .Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml .Values.persistence.accessModes | nindent 10 }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ if eq . "-" }}""{{ else }}{{ . }}{{ end }}
        {{- end }}
        {{- with .Values.persistence.selector }}
        selector:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
