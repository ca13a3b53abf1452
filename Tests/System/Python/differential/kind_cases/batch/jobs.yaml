apiVersion: batch/v1
kind: Job
spec:
  activeDeadlineSeconds: 100
  ttlSecondsAfterFinished: 3600
  template:
    spec:
      restartPolicy: Never
      containers: [{name: a, image: a}]
status:
  startTime: "2001-02-03T04:05:06Z"
  completionTime: "2011-02-03T04:05:06Z"
  succeeded: 1
  conditions:
    - {type: SuccessCriteriaMet, status: "True"}
    - {type: Complete, status: "True"}
---
apiVersion: batch/v1
kind: Job
metadata:
  labels: {app: b}
spec:
  completionMode: Indexed
  completions: 5
  parallelism: 5
  backoffLimitPerIndex: 1
  maxFailedIndexes: 2
  managedBy: example.com/a
  successPolicy:
    rules:
      - {succeededIndexes: "0,2-3", succeededCount: 2}
      - {succeededCount: 4}
  podFailurePolicy:
    rules:
      - {action: FailIndex, onExitCodes: {containerName: a, operator: In, values: [1, 3]}}
      - {action: Ignore, onPodConditions: [{type: DisruptionTarget}]}
  template:
    metadata:
      labels: {app: a}
    spec:
      restartPolicy: Never
      containers: [{name: a, image: a}]
status:
  startTime: "2001-02-03T04:05:06Z"
  active: 2
  ready: 1
  succeeded: 2
  failed: 1
  completedIndexes: 0-1
  failedIndexes: "3"
  uncountedTerminatedPods: {succeeded: [a], failed: [b]}
---
apiVersion: batch/v1
kind: Job
spec:
  suspend: true
  manualSelector: true
  selector:
    matchLabels: {app: a}
  template:
    metadata:
      labels: {app: a}
    spec:
      restartPolicy: Never
      containers: [{name: a, image: a}]
      nodeSelector: {a: b}
status:
  conditions:
    - {type: Suspended, status: "True"}
---
apiVersion: batch/v1
kind: Job
spec:
  parallelism: 2
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: OnFailure
      containers: [{name: a, image: a}]
status:
  startTime: "2001-02-03T04:05:06Z"
  failed: 2
  conditions:
    - {type: FailureTarget, status: "True"}
    - {type: Failed, status: "True"}
