{{- include "keelson.resolve" . -}}
# The etcd API.
{{ include "keelson.service" (list . (include "keelson.fullname" .) .Values.service) }}
    - name: client
      port: {{ .Values.service.port }}
      targetPort: client
      protocol: TCP
      # The port serves both gRPC and HTTP/1.1.
      appProtocol: {{ if .Values.tls.enabled }}https{{ else }}kubernetes.io/h2c{{ end }}
      {{- with .Values.service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
    {{- if and .Values.kube.enabled .Values.service.includeKube }}
    {{- include "keelson.kubePort" .Values.kube | nindent 4 }}
    {{- end }}
