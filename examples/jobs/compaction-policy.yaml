# Keeps twelve hours of history for undo.
apiVersion: keelson.dev/v1
kind: CompactionPolicy
metadata:
  name: default
spec:
  retention: 12h
