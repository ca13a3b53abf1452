{{/* Backups and restores: the flags, the variables, the volumes and where they are mounted. */}}
{{- define "keelson.backupArgs" -}}
{{- with .Values.backup -}}
{{- if and .target (ne .target "none") }}
- --backup-interval={{ .interval }}
- --backup-retention={{ .retention }}
{{- range $flag, $value := dict "schedule" .schedule "time-zone" .timeZone "thinning" .thinning }}
{{- with $value }}
- {{ printf "--backup-%s=%s" $flag . | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end -}}
{{- end -}}

{{/* As variables, they also serve `kubectl exec POD -- keelsonctl backup list`. */}}
{{- define "keelson.backupEnv" -}}
{{- with .Values.backup -}}
{{- if .target -}}
- name: KEELSON_BACKUP_TARGET
  value: {{ .target | quote }}
{{- if and .keySecret (ne .target "none") }}
- name: KEELSON_BACKUP_KEY_FILE
  value: /etc/keelson/backup-key/keys
{{- end -}}
{{- if .allowUnencrypted }}
- name: KEELSON_ALLOW_UNENCRYPTED_BACKUPS
  value: "true"
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "keelson.backupMounts" -}}
{{- if .Values.backup.existingClaim -}}
- name: backups
  mountPath: {{ (urlParse .Values.backup.target).path | quote }}
{{- end -}}
{{- if .Values.restore.existingClaim }}
- name: {{ include "keelson.restoreVolume" . }}
  mountPath: /var/lib/keelson-restore
  readOnly: true
{{- end -}}
{{- if .Values.backup.keySecret }}
- name: backup-key
  mountPath: /etc/keelson/backup-key
  readOnly: true
{{- end -}}
{{- end -}}

{{- define "keelson.backupVolumes" -}}
{{- if .Values.backup.existingClaim -}}
- name: backups
  persistentVolumeClaim:
    claimName: {{ .Values.backup.existingClaim }}
{{- end -}}
{{- if and .Values.restore.existingClaim (ne (include "keelson.restoreVolume" .) "backups") }}
- name: {{ include "keelson.restoreVolume" . }}
  persistentVolumeClaim:
    claimName: {{ .Values.restore.existingClaim }}
    {{- /* Only its owner can read a saved snapshot, and the kubelet applies fsGroup only to claims that are not read-only. */}}
    {{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace .Values.restore.existingClaim }}
    {{- if has "ReadOnlyMany" (dig "spec" "accessModes" list $claim) }}
    readOnly: true
    {{- end }}
{{- end -}}
{{- with .Values.backup.keySecret }}
- name: backup-key
  secret:
    secretName: {{ . }}
    defaultMode: 0440
{{- end -}}
{{- end -}}

{{/* The volume with the snapshot to restore. The kubelet cannot mount one claim as two volumes of a pod. */}}
{{- define "keelson.restoreVolume" -}}
{{- ternary "backups" "restore-source" (eq .Values.backup.existingClaim .Values.restore.existingClaim) -}}
{{- end -}}

{{- define "keelson.validateBackup" -}}
{{- if include "keelson.extraSetting" (list . "backup-dir") -}}
{{- fail "--backup-dir was removed, and backup.target replaces it. Remove it from extraArgs or extraEnv. The snapshot files that you have still restore" -}}
{{- end -}}
{{- with .Values.backup -}}
{{- if .enabled -}}
{{- fail "backup.enabled was removed, and backup.target replaces it. Set backup.enabled=false, and for a volume claim backup.target=file:///backups with backup.existingClaim and backup.keySecret. The snapshot files that you have still restore" -}}
{{- end -}}
{{- if and .existingClaim (not (hasPrefix "file://" .target)) -}}
{{- fail "backup.existingClaim needs backup.target=file:///PATH, the path at which the members mount it" -}}
{{- end -}}
{{- if and .target (ne .target "none") (not .keySecret) (not .allowUnencrypted) -}}
{{- fail "backup.target needs backup.keySecret, or its readers get all Secrets. To accept that, set backup.allowUnencrypted=true" -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- define "keelson.validateRestore" -}}
{{- with .Values.restore -}}
{{- if and .target .file -}}
{{- fail "restore.target and restore.file exclude each other" -}}
{{- end -}}
{{- if and .toRevision .toTime -}}
{{- fail "restore.toRevision and restore.toTime exclude each other" -}}
{{- end -}}
{{- if and .existingClaim (not .file) -}}
{{- fail "restore.existingClaim needs restore.file, the path of the snapshot in that claim" -}}
{{- end -}}
{{- if and .file (not .existingClaim) (not (isAbs .file)) -}}
{{- fail "restore.file needs restore.existingClaim, or must be an absolute path in one of extraVolumeMounts" -}}
{{- end -}}
{{- end -}}
{{- end -}}
