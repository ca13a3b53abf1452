{{- $several := gt (int .Values.replicaCount) 1 }}
{{- $budget := .Values.podDisruptionBudget }}
{{- if ternary $several $budget.enabled (kindIs "invalid" $budget.enabled) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "keelson.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
spec:
  # One at a time, so that the others keep a quorum even if one of them is down for another reason.
  maxUnavailable: {{ ternary (ternary 1 0 $several) $budget.maxUnavailable (kindIs "invalid" $budget.maxUnavailable) }}
  selector:
    matchLabels:
      {{- include "keelson.selectorLabels" . | nindent 6 }}
{{- end }}
