internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct NamespaceStrategy: SubresourceStrategy, SelectorStrategy, DeletionStrategy {
  typealias Object = Namespace

  static let traits = KindTraits {
    $0.defaultsWholeObjects = true
    $0.nameRule = .label
  }

  /// Sets the label `kubernetes.io/metadata.name`.
  func withOwnedDefaults(_ namespace: Namespace, now: ByteString) -> Namespace {
    let name = namespace.metadata.name
    if name.isEmpty { return namespace }
    return namespace.changed { $0.metadata.labels["kubernetes.io/metadata.name"] = name }
  }

  func prepareForCreate(_ namespace: inout Namespace, now: ByteString) {
    namespace = withOwnedDefaults(namespace, now: now)
    // The namespace controller removes this finalizer when the namespace is empty.
    if !namespace.spec.finalizers.contains("kubernetes") {
      namespace.spec.finalizers.append("kubernetes")
    }
  }

  func resetFields(for subresource: ByteString) -> [PartialKeyPath<Namespace>]? {
    subresource == "finalize" ? [\.status] : nil
  }

  /// Only the subresource `finalize` changes `spec.finalizers`.
  func merge(
    _ subresource: ByteString, of proposed: Namespace, into old: Namespace, now: ByteString
  ) -> Namespace? {
    switch subresource {
    case "": proposed.changed { ($0.spec, $0.status) = (old.spec, old.status) }
    case "finalize": old.changed { $0.spec = proposed.spec }
    default: nil
    }
  }

  func validate(
    _ subresource: ByteString, from old: Namespace, to new: Namespace, _ checker: inout RuleChecker
  ) {
    guard subresource == "finalize" else { return }
    checker.each(\.spec.finalizers, of: new) { $0.checkNamespaceFinalizer($2, at: "") }
  }

  func validateStatus(of namespace: Namespace, _ checker: inout RuleChecker) {
    let isDeleted = namespace.metadata.deletionTimestamp != nil
    let (phase, state) = isDeleted ? ("Terminating", "not empty") : ("Active", "empty")
    if namespace.status.phase.rawValue == phase { return }
    // kube-apiserver capitalizes the field in this error.
    checker.invalid(
      "\(\Namespace.status).Phase", namespace[\.status.phase],
      "may only be '\(phase)' if `deletionTimestamp` is \(state)")
  }

  func validateContent(of new: Namespace, replacing old: Namespace?, subresource: ByteString?)
    -> [FieldError]
  {
    func errors(in namespace: Namespace) -> [FieldError] {
      RuleChecker.collect(namespace.raw) { $0.checkSecurityLevels(namespace.metadata.labels) }
    }
    return errors(in: new).ratcheted { old.map(errors) ?? [] }
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    selectable(\.status.phase)
  }

  func hasOwnFinalizers(_ namespace: Namespace) -> Bool { !namespace.spec.finalizers.isEmpty }

  func deletion(of namespace: Namespace, _ context: DeletionContext) -> Deletion {
    if namespace.metadata.deletionTimestamp != nil {
      return hasOwnFinalizers(namespace) || !context.finalizers.isEmpty
        ? .pending(namespace.raw) : .immediate(namespace.raw)
    }
    var namespace = context.withFinalizers(namespace)
    namespace.status.phase = .terminating
    namespace.metadata.deletionTimestamp = context.time.string
    return .pending(namespace.raw)
  }

  static let typeRules: [TypeRule] = [
    .defaults(NamespaceStatus.self, values: [\.phase: "Active"]),
    .check(NamespaceSpec.self) { checker, spec in
      for name in spec.finalizers where checker.isNew {
        checker.checkNamespaceFinalizer(name, at: \NamespaceSpec.finalizers)
      }
    },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkNamespaceFinalizer(_ name: ByteString, at field: any FieldName) {
    check(name.raw, .qualifiedName, at: field.fieldPath)
    checkQualifiedFinalizer(name, at: field)
  }
}

extension NamespaceStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Namespace>] = [
    "Status": { namespace, _ in namespace.status.phase.rawValue }
  ]
}
