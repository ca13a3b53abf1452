{{- include "keelson.resolve" . -}}
# The start script and its settings. They are not part of the pod template, so that scaling restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "keelson.fullname" . }}-start
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "keelson.labels" . | nindent 4 }}
data:
  start: |
    {{- .Files.Get "files/start" | trim | nindent 4 }}
  settings: |
    data=/var/lib/keelson/data
    set={{ include "keelson.fullname" . }}
    replicas={{ .Values.replicaCount }}
    {{- /* Without a volume, there is no data that could be missing. */}}
    state={{ if .Values.persistence.enabled }}{{ .Values.cluster.state | default (ternary "new" "existing" .Release.IsInstall) }}{{ else }}new{{ end }}
    last={{ ternary 4 0 (eq (include "keelson.peersOpen" .) "true") }}
    peer={{ include "keelson.peerScheme" . }}://{{ include "keelson.ordinalHost" . }}:2380
    client={{ include "keelson.scheme" . }}://{{ include "keelson.ordinalHost" . }}:2379
    pause=2
    token={{ .Release.Namespace }}/{{ include "keelson.fullname" . }}
    {{- if .Generated.peer }}
    generated=true
    {{- end }}
    {{- with .Values.restore }}
    {{- if .file }}
    snapshot={{ if .existingClaim }}/var/lib/keelson-restore/{{ end }}{{ .file }}
    {{- end }}
    {{- if .target }}
    target={{ .target | squote }}
    selection='{{ with .toRevision }} --to-revision={{ int64 . }}{{ end }}{{ with .toTime }} --to-time={{ . }}{{ end }}
      {{- with .timeline }} --timeline={{ . }}{{ end }}{{ if $.Values.backup.keySecret }} --key-file=/etc/keelson/backup-key/keys{{ end }}'
    {{- end }}
    {{- end }}
    {{- if .Values.tls.enabled }}
    export KEELSONCTL_CACERT=/etc/keelson/control/ca.crt
    {{- if .Values.cluster.clientSecretName }}
    export KEELSONCTL_CERT=/etc/keelson/control/tls.crt
    export KEELSONCTL_KEY=/etc/keelson/control/tls.key
    {{- end }}
    {{- end }}
