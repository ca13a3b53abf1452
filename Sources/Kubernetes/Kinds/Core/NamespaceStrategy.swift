internal import APIMachinery
internal import Documents

struct NamespaceStrategy: ResourceStrategy {
  var kinds: [String] { ["/Namespace"] }
  var nameRule: NameRules.Rule { .label }
  var cells: [String: Cell] { Cells.namespaceCells }

  /// Sets the label `kubernetes.io/metadata.name`.
  func defaultMetadata(of namespace: Value) -> Value {
    guard case .object(var object) = namespace, case .object(var metadata)? = object["metadata"],
      let name = metadata["name"], name != ""
    else { return namespace }
    var labels = metadata["labels"]?.object ?? Value.Object()
    labels["kubernetes.io/metadata.name"] = name
    metadata["labels"] = .object(labels)
    object["metadata"] = .object(metadata)
    return .object(object)
  }

  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    object = defaultMetadata(of: .object(object)).object ?? object
    var spec = object["spec"]?.object ?? Value.Object()
    let finalizers = spec["finalizers"]?.elements ?? []
    // The namespace controller removes this finalizer when the namespace is empty.
    if !finalizers.contains("kubernetes") {
      spec["finalizers"] = .array(finalizers + ["kubernetes"])
    }
    object["spec"] = .object(spec)
  }

  func resetFields(for subresource: String) -> [[String]]? {
    subresource.isEmpty ? [["spec", "finalizers"], ["status"]] : nil
  }

  func merge(_ subresource: String, of proposed: Value, into old: Value, now: Value) -> Value? {
    guard subresource == "finalize" else { return nil }
    return old.with(
      "spec", (old["spec"] ?? .emptyObject).with("finalizers", proposed["spec"]?["finalizers"]))
  }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    selectable("status.phase")
  }

  func deletionDenial(name: String) -> String? {
    ["default", "kube-system", "kube-public"].contains(name)
      ? "this namespace may not be deleted" : nil
  }

  func hasOwnFinalizers(_ object: Value) -> Bool { !object.list("spec", "finalizers").isEmpty }

  func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    if object[path: "metadata", "deletionTimestamp"] != nil {
      return hasOwnFinalizers(object) || !context.finalizers.isEmpty
        ? .pending(object) : .immediate(object)
    }
    let status = (object["status"] ?? .emptyObject).with("phase", "Terminating")
    return .pending(
      context.withFinalizers(object.with("status", status)).withMetadata {
        $0["deletionTimestamp"] = context.time
      })
  }

  var defaults: DefaultValues { ["core.v1.NamespaceStatus": ["phase": "Active"]] }
}

extension Cells {
  fileprivate static let namespaceCells: [String: Cell] = [
    "Status": { object, _ in object.string("status", "phase") }
  ]
}
