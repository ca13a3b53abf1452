{{/* Full snapshots on a schedule: the flags, the volume and where it is mounted. */}}
{{- define "keelson.backupArgs" -}}
{{- with .Values.backup -}}
{{- if .enabled -}}
- --backup-dir=/var/lib/keelson/backups
- --backup-interval={{ .interval }}
- --backup-retention={{ .retention }}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "keelson.backupMounts" -}}
{{- if and .Values.backup.enabled .Values.backup.existingClaim -}}
- name: backups
  mountPath: /var/lib/keelson/backups
  {{- if gt (int .Values.replicaCount) 1 }}
  # Each member has its own directory in the shared volume.
  subPathExpr: $(POD_NAME)
  {{- end }}
{{- end -}}
{{- if .Values.restore.existingClaim }}
- name: {{ include "keelson.restoreVolume" . }}
  mountPath: /var/lib/keelson-restore
  readOnly: true
{{- end -}}
{{- end -}}

{{- define "keelson.backupVolumes" -}}
{{- if and .Values.backup.enabled .Values.backup.existingClaim -}}
- name: backups
  persistentVolumeClaim:
    claimName: {{ .Values.backup.existingClaim }}
{{- end -}}
{{- if and .Values.restore.existingClaim (ne (include "keelson.restoreVolume" .) "backups") }}
- name: {{ include "keelson.restoreVolume" . }}
  persistentVolumeClaim:
    claimName: {{ .Values.restore.existingClaim }}
    readOnly: true
{{- end -}}
{{- end -}}

{{/* The volume with the snapshot to restore. The kubelet cannot mount one claim as two volumes of a pod. */}}
{{- define "keelson.restoreVolume" -}}
{{- ternary "backups" "restore-source" (and .Values.backup.enabled (eq .Values.backup.existingClaim .Values.restore.existingClaim)) -}}
{{- end -}}

{{- define "keelson.validateRestore" -}}
{{- with .Values.restore -}}
{{- if and .existingClaim (not .file) -}}
{{- fail "restore.existingClaim needs restore.file, the path of the snapshot in that claim" -}}
{{- end -}}
{{- if and .file (not .existingClaim) (not (isAbs .file)) -}}
{{- fail "restore.file needs restore.existingClaim, or must be an absolute path in one of extraVolumeMounts" -}}
{{- end -}}
{{- end -}}
{{- $init := toJson .Values.initContainers -}}
{{- if and (gt (int .Values.replicaCount) 1) (regexMatch "snapshot\\W+restore" $init) (not (regexMatch "--initial-cluster[^-]" $init)) -}}
{{- fail "an init container runs `snapshot restore` without --initial-cluster, which makes each new pod a separate store. Remove it from initContainers; restore.file replaces it" -}}
{{- end -}}
{{- end -}}
