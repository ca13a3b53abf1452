{{- include "keelson.resolve" . -}}
{{- if .Generated.encryption }}
{{- $name := .Values.kube.encryption.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
  annotations:
    # Volumes and backups outlive the release, and cannot be read without the key.
    helm.sh/resource-policy: keep
# A tool that cannot look the key up renders another one, which must not replace it.
immutable: true
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace $name).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $keys := list (dict "name" "key1" "secret" (randBytes 32)) }}
  {{- $providers := list (dict "secretbox" (dict "keys" $keys)) (dict "identity" dict) }}
  {{- $resources := list (dict "resources" (list "secrets") "providers" $providers) }}
  config.yaml: {{ dict "apiVersion" "apiserver.config.k8s.io/v1" "kind" "EncryptionConfiguration" "resources" $resources | toYaml | b64enc }}
  {{- end }}
{{- end }}
