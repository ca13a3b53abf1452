internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Plans the `binding` subresource, which assigns a pod to a node.
struct PodBinding: Sendable {
  var target: WriteTarget
  var binding: Value

  static func validate(_ binding: Value, _ target: WriteTarget) throws(APIError) {
    let written = binding.string("metadata", "name")
    if !written.isEmpty, written != target.name {
      throw .badRequest("name in URL does not match name in Binding object")
    }
    let kind = binding.string("target", "kind")
    if !kind.isEmpty, kind != "Node" {
      throw .unknown(
        "target.kind: Unsupported value: \"\(kind)\": supported values: \"Node\", \"<empty>\"")
    }
    if binding.string("target", "name").isEmpty { throw .unknown("target.name: Required value") }
  }

  func plan(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    guard let current else { throw .notFound(target.type, target.name) }
    let node = binding.string("target", "name")
    let pod = try target.read(current)
    // The pod may have been recreated or modified since the scheduler read it.
    for (name, field) in [("UID", "uid"), ("ResourceVersion", "resourceVersion")] {
      try target.check(name, binding.string("metadata", field), pod.string("metadata", field))
    }
    if let conflictReason = conflictReason(pod) {
      var error = APIError.conflict(target.type, target.name, conflictReason)
      error.message =
        "Operation cannot be fulfilled on pods/binding \"\(target.name)\": \(conflictReason)"
      error.details?.kind = "pods/binding"
      throw error
    }
    let bytes = try target.stored(bound(pod, to: node), replacing: current)
    return WritePlan(target.options.isDryRun ? .none : .write(bytes), done: nil, status: 201)
  }

  /// Returns why the pod cannot be bound, or nil if it can.
  private func conflictReason(_ pod: Value) -> ByteString? {
    if pod[path: "metadata", "deletionTimestamp"] != nil {
      return "pod \(target.name) is being deleted, cannot be assigned to a host"
    }
    let node = pod.string("spec", "nodeName")
    if !node.isEmpty { return "pod \(target.name) is already assigned to node \"\(node)\"" }
    return pod.list("spec", "schedulingGates").isEmpty
      ? nil : "pod \(target.name) has non-empty .spec.schedulingGates"
  }

  private func bound(_ pod: Value, to node: ByteString) -> Value {
    let condition: Value = .object([
      "type": "PodScheduled", "status": "True", "lastTransitionTime": target.time,
    ])
    let others = pod.list("status", "conditions").filter { $0["type"] != "PodScheduled" }
    let status = (pod["status"] ?? .emptyObject).with("conditions", .array(others + [condition]))
      .with("nominatedNodeName", nil)
    return pod.with("spec", pod["spec"]?.with("nodeName", .string(node))).with("status", status)
      .withMetadata { metadata in
        for field in ["annotations", "labels"] {
          let added = binding[path: "metadata", field]?.object?.members ?? []
          if added.isEmpty { continue }
          var all = metadata[field]?.object ?? Value.Object()
          for member in added { all[member.name] = member.value }
          metadata[field] = .object(all)
        }
      }
  }
}
