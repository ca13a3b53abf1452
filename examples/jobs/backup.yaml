# Takes a full backup now, which never expires.
apiVersion: keelson.dev/v1
kind: Backup
metadata:
  name: before-migration
