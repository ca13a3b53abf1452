{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "keelson.fullname" $ }}
  namespace: {{ .namespace | default $.Release.Namespace }}
  labels:
    {{- include "keelson.labels" $ | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $rules := $.Files.Get "files/keelson.rules.yaml" }}
  {{- /* The ServiceMonitor names the job after nameOverride. */}}
  {{- $job := include "keelson.name" $ }}
  {{- if not (contains "keelson" $job) }}
  {{- $rules = replace ".*keelson.*" (printf ".*keelson.*|%s" $job) $rules }}
  {{- end }}
  {{- $rules | trim | nindent 2 }}
{{- end }}
{{- end }}
