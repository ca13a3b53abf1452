{{- $preset := include "mirror.preset" . | fromJson }}
{{- $node := include "mirror.node" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "mirror.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "mirror.labels" . | nindent 4 }}
  annotations:
    keelson.dev/node: {{ $node | quote }}
spec:
  replicas: 1
  serviceName: {{ include "mirror.fullname" . }}
  # With the default policy, an upgrade would not replace a pod that a wrong setting keeps from becoming ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "mirror.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "mirror.labels" . | nindent 8 }}
    spec:
      serviceAccountName: {{ include "mirror.fullname" . }}
      automountServiceAccountToken: false
      # The variables for a Service whose name starts with "keelson" would look like settings.
      enableServiceLinks: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              {{- if $node }}
              - matchFields:
                  - {key: metadata.name, operator: In, values: [{{ $node | quote }}]}
              {{- else }}
              - matchExpressions:
                  - {key: {{ $preset.nodeLabel | quote }}, operator: Exists}
              {{- end }}
      tolerations:
        {{- toYaml .Values.tolerations | nindent 8 }}
      securityContext:
        {{- /* Only root can read etcd's client key. As its owner, it needs no capability for that. */}}
        {{- $context := dict "runAsUser" 0 "runAsGroup" 0 "seccompProfile" (dict "type" "RuntimeDefault") }}
        {{- mergeOverwrite $context .Values.podSecurityContext | toYaml | nindent 8 }}
      containers:
        - name: mirror
          image: {{ include "mirror.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [keelson, mirror]
          {{- with .Values.extraArgs }}
          args:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          env:
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- /* keelsonctl gets the same settings, for kubectl exec. */}}
            {{- range $prefix := list "KEELSON_SOURCE" "KEELSONCTL" }}
            - {name: {{ $prefix }}_ENDPOINTS, value: {{ $.Values.source.endpoints | quote }}}
            - {name: {{ $prefix }}_CACERT, value: {{ print "/etc/keelson/source/" $preset.certificates.ca | quote }}}
            - {name: {{ $prefix }}_CERT, value: {{ print "/etc/keelson/source/" $preset.certificates.cert | quote }}}
            - {name: {{ $prefix }}_KEY, value: {{ print "/etc/keelson/source/" $preset.certificates.key | quote }}}
            {{- end }}
            - {name: KEELSON_DATA_DIR, value: /var/lib/keelson/data}
            - {name: KEELSON_LISTEN_METRICS_URLS, value: "http://0.0.0.0:2481"}
            - name: KEELSON_BACKUP_TARGET
              value: {{ required "backup.target is required, such as s3://BUCKET/PREFIX" .Values.backup.target | quote }}
            {{- if .Values.backup.keySecret }}
            - {name: KEELSON_BACKUP_KEY_FILE, value: /etc/keelson/backup/keys}
            {{- else if .Values.backup.allowUnencrypted }}
            - {name: KEELSON_ALLOW_UNENCRYPTED_BACKUPS, value: "true"}
            {{- else }}
            {{- fail "backup.keySecret is required, or the target's readers get all Secrets. To accept that, set backup.allowUnencrypted=true" }}
            {{- end }}
            {{- $variables := .Files.Lines "files/variables.txt" }}
            {{- range $name := list "ENDPOINTS" "CACERT" "CERT" "KEY" "USER" }}
            {{- $variables = append $variables (print "KEELSON_SOURCE_" $name) }}
            {{- end }}
            {{- range .Values.extraEnv }}
            {{- if and (hasPrefix "KEELSON_" .name) (not (has .name $variables)) }}
            {{- fail (printf "extraEnv has %s, which belongs to no flag, so the mirror would not start; see docs/reference/flags.md" .name) }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.backup.credentialsSecret }}
          envFrom:
            - secretRef: {name: {{ . | quote }}}
          {{- end }}
          ports:
            - {name: metrics, containerPort: 2481}
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: "/readyz?include=mirror", port: metrics}
            periodSeconds: 3
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/keelson}
            - {name: source, mountPath: /etc/keelson/source, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.backup.keySecret }}
            - {name: backup-keys, mountPath: /etc/keelson/backup, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: data
          hostPath: {path: {{ .Values.dataDirectory | quote }}, type: DirectoryOrCreate}
        # A mount of single files would not show a certificate that is renewed by replacing its file.
        - name: source
          hostPath: {path: {{ $preset.certificates.directory | quote }}, type: Directory}
        - name: tmp
          emptyDir: {}
        {{- with .Values.backup.keySecret }}
        - name: backup-keys
          secret: {secretName: {{ . | quote }}, defaultMode: 0400}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
