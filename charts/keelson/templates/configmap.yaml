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
    settings=$1
    shift
    # After a crash, Swift's backtrace would delay the next start by many seconds.
    export SWIFT_BACKTRACE="${SWIFT_BACKTRACE:-enable=no}"
    {{- if .Values.tls.enabled }}
    export KEELSONCTL_CACERT=/etc/keelson/control/ca.crt
    {{- if .Values.cluster.clientSecretName }}
    export KEELSONCTL_CERT=/etc/keelson/control/tls.crt KEELSONCTL_KEY=/etc/keelson/control/tls.key
    {{- end }}
    {{- end }}
    exec keelsonctl pod start "$settings" -- "$@"
  settings: |
    data=/var/lib/keelson/data
    namespace={{ .Release.Namespace }}
    set={{ include "keelson.fullname" . }}
    replicas={{ .Values.replicaCount }}
    state={{ include "keelson.state" . }}
    generation={{ ternary .Release.Revision 0 (eq .Values.cluster.state "new") }}
    last={{ ternary 4 0 (eq (include "keelson.peersOpen" .) "true") }}
    peer={{ include "keelson.peerScheme" . }}://{{ include "keelson.ordinalHost" . }}:2380
    client={{ include "keelson.scheme" . }}://{{ include "keelson.ordinalHost" . }}:2379
    {{- if .Generated.peer }}
    generated=true
    {{- end }}
    {{- with .Values.restore }}
    {{- if .file }}
    snapshot={{ if .existingClaim }}/var/lib/keelson-restore/{{ end }}{{ .file }}
    {{- end }}
    {{- if .target }}
    target={{ .target }}
    to-revision={{ with .toRevision }}{{ int64 . }}{{ end }}
    to-time={{ .toTime }}
    timeline={{ .timeline }}
    key-file={{ if $.Values.backup.keySecret }}/etc/keelson/backup-key/keys{{ end }}
    {{- end }}
    {{- end }}
