apiVersion: batch/v1
kind: CronJob
metadata: {name: a}
spec:
  schedule: "0 25 * * *"
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: b}]}}}}
