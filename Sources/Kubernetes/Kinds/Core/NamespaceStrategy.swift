internal import APIMachinery
internal import Documents
internal import Primitives

struct NamespaceStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Namespace"] }
  var nameRule: NameRules.Rule { .label }
  var cells: [ByteString: Cell] { Cells.namespaceCells }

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

  func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    subresource == "finalize" ? [["status"]] : nil
  }

  /// Only the subresource `finalize` changes `spec.finalizers`.
  func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value) -> Value? {
    switch subresource {
    case "": proposed.resetting([["spec"], ["status"]], to: old)
    case "finalize": old.resetting([["spec"]], to: proposed)
    default: nil
    }
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    guard subresource == "finalize" else { return [] }
    return RuleChecker.collect(new) { checker in
      checker.each("spec.finalizers", in: new.list("spec", "finalizers")) {
        $0.checkNamespaceFinalizer($1, at: "")
      }
    }
  }

  func validateStatus(of object: Value) -> [FieldError] {
    let isDeleted = object[path: "metadata", "deletionTimestamp"] != nil
    let (phase, state) = isDeleted ? ("Terminating", "not empty") : ("Active", "empty")
    if object.string("status", "phase") == phase { return [] }
    // kube-apiserver capitalizes the field in this error.
    return [
      .invalid(
        "status.Phase", object[path: "status", "phase"],
        "may only be '\(phase)' if `deletionTimestamp` is \(state)")
    ]
  }

  func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]
  {
    func errors(in namespace: Value) -> [FieldError] {
      RuleChecker.collect(namespace) {
        $0.checkSecurityLevels(namespace[path: "metadata", "labels"])
      }
    }
    return errors(in: new).ratcheted { old.map(errors) ?? [] }
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable("status.phase")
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

  var typeChecks: TypeChecks {
    [
      "core.v1.NamespaceSpec": { checker, spec in
        for name in spec.list("finalizers") where checker.isNew {
          checker.checkNamespaceFinalizer(name, at: "finalizers")
        }
      }
    ]
  }
}

extension RuleChecker {
  fileprivate mutating func checkNamespaceFinalizer(_ name: Value, at field: ByteString) {
    check(name, .qualifiedName, at: field)
    checkQualifiedFinalizer(name.string ?? "", at: field)
  }
}

extension Cells {
  fileprivate static let namespaceCells: [ByteString: Cell] = [
    "Status": { object, _ in object.string("status", "phase") }
  ]
}
