apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
spec:
  priorityLevelConfiguration: {name: workload-low}
  matchingPrecedence: 500
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects:
        - {kind: User, user: {name: a}}
        - {kind: Group, group: {name: b}}
        - {kind: ServiceAccount, serviceAccount: {namespace: a, name: "*"}}
      resourceRules:
        - {verbs: [get, list], apiGroups: [none.example.com], resources: ["*"], namespaces: [a], clusterScope: true}
      nonResourceRules:
        - {verbs: ["*"], nonResourceURLs: [/a, /b/*]}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 1
    lendablePercent: 50
    borrowingLimitPercent: 100
    limitResponse:
      type: Queue
      queuing: {queues: 16, handSize: 4}
status:
  conditions:
    - {type: A, status: "True"}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
spec:
  type: Limited
  limited:
    limitResponse: {type: Reject}
