{{- include "keelson.resolve" . -}}
{{- with .Values.kube.oidcIssuers -}}
{{- if not $.Values.kube.enabled }}{{ fail "kube.oidcIssuers needs kube.enabled" }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "keelson.fullname" $ }}-authentication
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "keelson.labels" $ | nindent 4 }}
data:
  config.yaml: |
    {{- dict "apiVersion" "apiserver.config.k8s.io/v1" "kind" "AuthenticationConfiguration" "jwt" . | toYaml | nindent 4 }}
{{- end }}
