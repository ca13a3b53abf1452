{{- $stored := lookup "v1" "Secret" .Release.Namespace (print .Release.Name "-admin") }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-admin
  labels:
    app.kubernetes.io/managed-by: {{ .Release.Service }}
data:
  password: {{ dig "data" "password" (randAlphaNum 24 | b64enc) $stored | quote }}
