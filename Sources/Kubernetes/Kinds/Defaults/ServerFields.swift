public import APIMachinery
public import Documents

/// What an API server says of objects, and what of them it leaves to others.
public enum ServerFields {
  /// Metadata that a manifest may say, but only a server sets.
  public static let names = [
    "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation",
    "generateName", "managedFields", "resourceVersion", "selfLink", "uid",
  ]

  /// A namespace with its name as a label, and the finalizer that holds it back until it is empty.
  public static func completed(namespace: Value) -> Value {
    guard case .object(var object) = labelled(namespace: namespace) else { return namespace }
    var spec = object["spec"]?.object ?? Value.Object()
    let finalizers = spec["finalizers"]?.elements ?? []
    if !finalizers.contains("kubernetes") {
      spec["finalizers"] = .array(finalizers + ["kubernetes"])
    }
    object["spec"] = .object(spec)
    return .object(object)
  }

  /// A namespace with its name as a label.
  public static func labelled(namespace: Value) -> Value {
    guard case .object(var object) = namespace, case .object(var metadata)? = object["metadata"],
      let name = metadata["name"], name != ""
    else { return namespace }
    var labels = metadata["labels"]?.object ?? Value.Object()
    labels["kubernetes.io/metadata.name"] = name
    metadata["labels"] = .object(labels)
    object["metadata"] = .object(metadata)
    return .object(object)
  }

  /// A Secret's `stringData` is a way to write `data`, and wins over it.
  public static func folded(_ value: Value, _ type: ResourceType) -> Value {
    guard type.group.isEmpty, type.kind == "Secret", case .object(var secret) = value else {
      return value
    }
    if let texts = secret["stringData"]?.object {
      var data = secret["data"]?.object ?? Value.Object()
      for member in texts.members {
        data[member.name] = .string(Base64.encoded(Array((member.value.text ?? "").utf8)))
      }
      secret["data"] = .object(data)
    }
    secret["stringData"] = nil
    return .object(secret)
  }

  /// What a generation counts the changes of.
  public static func counted(_ object: Value) -> Value {
    guard case .object(var object) = object else { return object }
    object["metadata"] = nil
    object["status"] = nil
    object["apiVersion"] = nil
    return .object(object)
  }

  /// Whether the count grows with changes; for one kind it stays at its first value.
  public static func countsChanges(_ type: ResourceType) -> Bool {
    type.countsGenerations && type.kind != "PriorityClass"
  }

  /// Whether a manifest's status is left out: it is for controllers to write. A node brings its own.
  public static func dropsStatus(_ type: ResourceType) -> Bool {
    type.subresources.contains("status") && !(type.group.isEmpty && type.kind == "Node")
  }

}
