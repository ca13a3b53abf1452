internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// The HorizontalPodAutoscalers and KEDA's ScaledObjects of a workload.
struct Autoscalers {
  private static let type = ResourceType.builtIn("horizontalpodautoscalers")

  /// Nil stands for one that cannot be read, which may be that of this workload.
  private let found: [Value?]

  init(of workload: ObjectReference, in store: any WritableObjectStore) async throws(StoreFailure) {
    let namespace = workload.namespace
    // KEDA deletes its HorizontalPodAutoscaler while it holds a workload paused.
    let scaledObjects =
      "\(ResourceType.root)keda.sh/scaledobjects/\(namespace ?? "")/" as ByteString
    let records = try await store.records(at: [
      Self.type.prefix(namespace: namespace), Bytes(scaledObjects.utf8),
    ])
    found = records.map { StoredValue($0.value).object }.filter { autoscaler in
      guard let target = autoscaler?[path: "spec", "scaleTargetRef"] else { return true }
      return target.string("kind", or: "Deployment") == workload.type.kind
        && target.string("name") == workload.name
    }
  }

  /// Whether one of them can have set a number of replicas.
  func mayHaveSet(_ replicas: Value?) -> Bool {
    found.contains { autoscaler in
      guard replicas == .integer(0), autoscaler?["kind"] == "HorizontalPodAutoscaler" else {
        return true
      }
      // Zero is otherwise a person's way to stop a workload, and switches the autoscaler off.
      return autoscaler?[path: "spec", "minReplicas"] == .integer(0)
    }
  }
}
