{{- include "keelson.resolve" . -}}
# Gives each pod a name of its own in DNS, and Prometheus the port of the metrics.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "keelson.fullname" . }}-headless
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
    keelson.dev/service: headless
  annotations:
    # The next upgrade uses these where its values are unset.
    keelson.dev/defaults: {{ toJson .Choices | quote }}
spec:
  type: ClusterIP
  clusterIP: None
  # Members have to find each other before one of them is ready.
  publishNotReadyAddresses: true
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- with .Values.service.ipFamilies }}
  ipFamilies:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "keelson.selectorLabels" . | nindent 4 }}
  ports:
    - name: client
      port: 2379
      targetPort: client
      protocol: TCP
    {{- if eq (include "keelson.peersOpen" .) "true" }}
    - name: peer
      port: 2380
      targetPort: peer
      protocol: TCP
    {{- end }}
    {{- if .Values.kube.enabled }}
    - name: kube
      port: 6443
      targetPort: kube
      protocol: TCP
    {{- end }}
    - name: metrics
      port: {{ .Values.metrics.port }}
      targetPort: metrics
      protocol: TCP
