# Tests now that the newest state can be restored.
apiVersion: keelson.dev/v1
kind: RestoreDrill
metadata:
  name: after-key-rotation
