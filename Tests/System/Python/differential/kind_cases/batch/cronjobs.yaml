apiVersion: batch/v1
kind: CronJob
spec:
  schedule: "*/5 1-3 * jan,feb mon"
  timeZone: Europe/Berlin
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 30
  jobTemplate:
    metadata:
      labels: {app: a}
    spec:
      template:
        spec:
          restartPolicy: OnFailure
          containers: [{name: a, image: a}]
status:
  active: [{apiVersion: batch/v1, kind: Job, name: a}]
  lastScheduleTime: "2001-02-03T04:05:06Z"
---
apiVersion: batch/v1
kind: CronJob
spec:
  schedule: "@every 1h"
  suspend: true
  jobTemplate:
    spec:
      completionMode: Indexed
      completions: 3
      template:
        spec:
          restartPolicy: Never
          containers: [{name: a, image: a}]
