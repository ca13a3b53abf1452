apiVersion: shop.example/v1
kind: Offer
metadata:
  name: {{ .Release.Name }}
spec:
  percent: 10
{{- if .Values.isAnnounced }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-announcement
data:
  text: We are open.
{{- end }}
