{{- include "keelson.resolve" . -}}
{{- $needsCertificate := and .Values.tls.enabled .Values.tls.clientCertAuth -}}
{{- if and .Values.test.enabled (or (not $needsCertificate) .Values.test.clientSecretName) }}
{{ include "keelson.testPod" (list . "test") }}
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
