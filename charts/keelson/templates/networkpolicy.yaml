{{- include "keelson.resolve" . -}}
{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "keelson.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "keelson.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  ingress:
    {{- with .Values.networkPolicy.clients }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: client
          protocol: TCP
    {{- end }}
    {{- if .Values.kube.enabled }}
    {{- with .Values.networkPolicy.kube }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: kube
          protocol: TCP
    {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.metrics }}
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: metrics
          protocol: TCP
    {{- end }}
    {{- if .Values.test.enabled }}
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "keelson.name" . }}-test
              app.kubernetes.io/instance: {{ .Release.Name }}
      ports:
        - port: metrics
          protocol: TCP
        {{- if .Values.kube.enabled }}
        - port: kube
          protocol: TCP
        {{- end }}
    {{- end }}
  {{- $isNew := eq (include "keelson.state" .) "new" }}
  {{- $peersOpen := eq (include "keelson.peersOpen" .) "true" }}
  {{- if $peersOpen }}
    # Peer traffic, and the member list request of a starting member.
    - from:
        - podSelector:
            matchLabels:
              {{- include "keelson.selectorLabels" . | nindent 14 }}
      ports:
        - port: peer
          protocol: TCP
        - port: client
          protocol: TCP
  {{- end }}
  {{- if or $isNew $peersOpen .Values.kube.enabled .Values.networkPolicy.egress }}
  egress:
    {{- if $peersOpen }}
    - to:
        - podSelector:
            matchLabels:
              {{- include "keelson.selectorLabels" . | nindent 14 }}
      ports:
        - port: 2380
          protocol: TCP
        - port: 2379
          protocol: TCP
    {{- end }}
    # DNS, to resolve the names of other members, of webhooks and of an OpenID Connect issuer.
    - ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- if $isNew }}
    # The API server, for the bootstrap record. No selector matches it.
    - ports:
        - port: 443
          protocol: TCP
        - port: 6443
          protocol: TCP
    {{- end }}
  {{- else }}
  # The member opens no connection.
  egress: []
  {{- end }}
{{- end }}
