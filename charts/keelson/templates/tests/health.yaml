{{- include "keelson.resolve" . -}}
{{- $needsCertificate := and .Values.tls.enabled .Values.tls.clientCertAuth -}}
{{- if and .Values.test.enabled (or (not $needsCertificate) .Values.test.clientSecretName) }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "keelson.fullname" . }}-test
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ include "keelson.name" . }}-test
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  containers:
    - name: health
      image: {{ include "keelson.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [keelsonctl]
      args:
        - --endpoints={{ include "keelson.scheme" . }}://{{ include "keelson.serviceHost" . }}:{{ .Values.service.port }}
        {{- if .Values.tls.enabled }}
        - --cacert=/etc/keelson/client/ca.crt
        {{- if .Values.test.clientSecretName }}
        - --cert=/etc/keelson/client/tls.crt
        - --key=/etc/keelson/client/tls.key
        {{- end }}
        {{- end }}
        - endpoint
        - health
        {{- if gt (int .Values.replicaCount) 1 }}
        - --cluster
        {{- end }}
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
      {{- if .Values.tls.enabled }}
      volumeMounts:
        - name: client-tls
          mountPath: /etc/keelson/client
          readOnly: true
      {{- end }}
  {{- if .Values.tls.enabled }}
  volumes:
    - name: client-tls
      secret:
        secretName: {{ .Values.test.clientSecretName | default .Values.tls.serverSecretName }}
        defaultMode: 0440
  {{- end }}
{{- end }}
