# Adds a full backup every night. It keeps one for each of the last 7 days and 8 weeks.
apiVersion: keelson.dev/v1
kind: BackupSchedule
metadata:
  name: nightly
spec:
  schedule: "0 3 * * *"
  timeZone: Europe/Zurich
  retention:
    daily: 7
    weekly: 8
