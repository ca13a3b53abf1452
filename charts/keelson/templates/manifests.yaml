{{- include "keelson.resolve" . -}}
{{- with .Values.manifests -}}
{{- if not $.Values.kube.enabled }}{{ fail "manifests needs kube.enabled" }}{{ end -}}
# A Secret, because the manifests may contain Secrets.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "keelson.fullname" $ }}-manifests
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "keelson.labels" $ | nindent 4 }}
data:
  {{- range $index, $entry := . }}
  {{ printf "%04d.yaml" $index }}: {{ ternary $entry (toYaml $entry) (kindIs "string" $entry) | b64enc | quote }}
  {{- end }}
{{- end }}
