import KeelsonKubernetesRecordings
import KeelsonPrimitives

import KeelsonDocuments

/// Facts about the recorded sessions that the recordings do not contain.
enum RecordedSessions {
  /// Returns the writes of other programs in the recorded cluster that no response shows, by revision.
  static func unseen() throws -> [Int64: [Value]] {
    try texts.mapValues { text in
      let limits = DocumentLimits()
      return try text.split(separator: "\n---\n").map {
        try OrderedValue(yaml: Bytes($0.utf8), limits: limits).value
      }
    }
  }

  private static let texts: [Int64: String] = [
    200: """
    apiVersion: v1
    kind: ServiceAccount
    metadata: {name: default, namespace: default, uid: 11111111-2222-4333-8444-000000000001}
    """,
    889: """
    apiVersion: v1
    kind: ResourceQuota
    metadata:
      name: counts
      namespace: default
      managedFields:
      - {manager: kubectl-create, operation: Update, apiVersion: v1, fieldsType: FieldsV1,
         time: "2026-12-18T16:32:27Z",
         fieldsV1: {"f:spec": {"f:hard": {".": {}, "f:pods": {}, "f:services": {}}}}}
      - {manager: kube-controller-manager, operation: Update, apiVersion: v1, fieldsType: FieldsV1,
         subresource: status, time: "2026-12-18T16:32:27Z",
         fieldsV1: {"f:status": {"f:hard": {".": {}, "f:pods": {}, "f:services": {}},
           "f:used": {".": {}, "f:pods": {}, "f:services": {}}}}}
    status:
      hard: {pods: "50", services: "20"}
      used: {pods: "3", services: "6"}
    """,
    893: """
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: web, namespace: default}
    status:
      {observedGeneration: 1, disruptionsAllowed: 2, currentHealthy: 3, desiredHealthy: 1, expectedPods: 3}
    """,
    1068: """
    apiVersion: v1
    kind: Namespace
    metadata: {name: raw, uid: 11111111-2222-4333-8444-000000000002}
    spec: {finalizers: [kubernetes]}
    status: {phase: Active}
    """,
    1091: """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: big, namespace: raw, uid: 11111111-2222-4333-8444-000000000003}
    data: {x: "\(String(repeating: "x", count: 320_000))"}
    """,
  ]
}
