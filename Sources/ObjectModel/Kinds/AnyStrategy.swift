package import KeelsonAPIMachinery
internal import KeelsonAPITypes
package import KeelsonDocuments
package import KeelsonPrimitives

/// Calls a kind's strategy with the untyped objects of generic code. The strategy protocols document its members.
package final class AnyStrategy: Sendable {
  package let traits: KindTraits
  private let base: any ResourceStrategy
  private let immutableFields: [[ByteString]]
  private let requests: (any RequestStrategy)?
  private let subresources: (any SubresourceStrategy)?

  init<Strategy: ResourceStrategy>(_ strategy: Strategy) {
    (base, traits) = (strategy, Strategy.traits)
    immutableFields = Strategy.immutableFields.map { $0.fieldNames }
    requests = strategy as? any RequestStrategy
    subresources = strategy as? any SubresourceStrategy
  }

  package func normalize(_ object: Value) -> Value {
    func call(_ kind: some ResourceStrategy) -> Value { kind.normalize(.init(object)).raw }
    return call(base)
  }

  package func prepareForRead(_ object: Value, stored: Value, prefersIPv6: Bool) -> Value {
    func call<Kind: ResourceStrategy>(_ kind: Kind) -> Value {
      var view = Kind.Object(object)
      kind.prepareForRead(&view, stored: .init(stored), prefersIPv6: prefersIPv6)
      return view.raw
    }
    return call(base)
  }

  package func withOwnedDefaults(_ object: Value, now: Value) -> Value {
    func call(_ kind: some ResourceStrategy) -> Value {
      kind.withOwnedDefaults(.init(object), now: ByteString(raw: now)).raw
    }
    return call(base)
  }

  package func prepareForCreate(_ object: inout Value.Object, now: Value) {
    func call(_ kind: some ResourceStrategy) {
      object.change { kind.prepareForCreate(&$0, now: ByteString(raw: now)) }
    }
    call(base)
  }

  package func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    func call(_ kind: some ResourceStrategy) {
      object.change { kind.prepareForUpdate(&$0, from: .init(old), now: ByteString(raw: now)) }
    }
    call(base)
  }

  /// Includes the changes of immutable fields.
  package func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    var checker = RuleChecker(root: new, replacing: old)
    for path in immutableFields where old.value(at: path) != new.value(at: path) {
      checker.invalid(path.joined(separator: "."), new.value(at: path), "field is immutable")
    }
    func call(_ kind: some ResourceStrategy) {
      kind.validateUpdate(from: .init(old), to: .init(new), &checker)
    }
    call(base)
    return checker.errors
  }

  package func validateContent(of new: Value, replacing old: Value?, subresource: ByteString?)
    -> [FieldError]
  {
    func call(_ kind: some ResourceStrategy) -> [FieldError] {
      kind.validateContent(
        of: .init(new), replacing: old.map { .init($0) }, subresource: subresource)
    }
    return call(base)
  }

  package func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    func call(_ kind: some ResourceStrategy) -> [ByteString] {
      kind.warnings(for: .init(object), replacing: old.map { .init($0) })
    }
    return call(base)
  }

  // MARK: Requests

  package func conversionError(in request: Value) -> ByteString? {
    func call(_ kind: some RequestStrategy) -> ByteString? {
      kind.conversionError(in: .init(request))
    }
    return requests.flatMap { call($0) }
  }

  package func validateEmptyLists(in request: Value) -> [FieldError] {
    func call(_ kind: some RequestStrategy) -> [FieldError] {
      kind.validateEmptyLists(in: .init(request))
    }
    return requests.map { call($0) } ?? []
  }

  package func validatesMetadataLast(in apiVersion: ByteString) -> Bool {
    requests?.validatesMetadataLast(in: apiVersion) ?? false
  }

  package func keepUnlistedElements(in object: inout Value.Object, of old: Value) {
    func call(_ kind: some RequestStrategy) {
      object.change { kind.keepUnlistedElements(in: &$0, of: .init(old)) }
    }
    if let requests { call(requests) }
  }

  // MARK: Subresources

  private static let specAndMetadata = [
    \GenericObject.spec, \.metadata.annotations, \.metadata.finalizers, \.metadata.labels,
    \.metadata.ownerReferences,
  ].map { (field: PartialKeyPath<GenericObject>) in field.fieldNames }

  package func resetFields(for subresource: ByteString) -> [[ByteString]]? {
    func call(_ kind: some SubresourceStrategy) -> [[ByteString]]? {
      kind.resetFields(for: subresource)?.map { $0.fieldNames }
    }
    return subresources.flatMap { call($0) }
      ?? (subresource == "status" && !traits.statusWritesMetadata ? Self.specAndMetadata : nil)
  }

  package func merge(_ subresource: ByteString, of proposed: Value, into old: Value, now: Value)
    -> Value?
  {
    func call(_ kind: some SubresourceStrategy) -> Value? {
      kind.merge(subresource, of: .init(proposed), into: .init(old), now: ByteString(raw: now))?.raw
    }
    return subresources.flatMap { call($0) }
  }

  package func specFields(writtenBy subresource: ByteString) -> [[ByteString]] {
    func call(_ kind: some SubresourceStrategy) -> [[ByteString]] {
      kind.specFields(writtenBy: subresource).map { $0.fieldNames }
    }
    return subresources.map { call($0) } ?? []
  }

  package func validateStatus(of object: Value) -> [FieldError] {
    func call(_ kind: some SubresourceStrategy) -> [FieldError] {
      RuleChecker.collect(object) { kind.validateStatus(of: .init(object), &$0) }
    }
    return subresources.map { call($0) } ?? []
  }

  package func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    func call(_ kind: some SubresourceStrategy) -> [FieldError] {
      RuleChecker.collect(new, replacing: old, rules: Strategies.validation) {
        kind.validate(subresource, from: .init(old), to: .init(new), &$0)
      }
    }
    return subresources.map { call($0) } ?? []
  }

  // MARK: Deletion and reads

  package func hasOwnFinalizers(_ object: Value) -> Bool {
    func call(_ kind: some DeletionStrategy) -> Bool { kind.hasOwnFinalizers(.init(object)) }
    return (base as? any DeletionStrategy).map { call($0) } ?? false
  }

  package func deletion(of object: Value, _ context: DeletionContext) -> Deletion {
    func call(_ kind: some DeletionStrategy) -> Deletion {
      kind.deletion(of: .init(object), context)
    }
    return (base as? any DeletionStrategy).map { call($0) } ?? context.finalize(object)
  }

  package var selectors: (any SelectorStrategy)? { base as? any SelectorStrategy }

  package func cell(_ title: ByteString) -> Cell? {
    func call(_ kind: some TableStrategy) -> Cell? {
      guard let cell = type(of: kind).cells[title] else { return nil }
      return { cell(.init($0), $1) }
    }
    return (base as? any TableStrategy).flatMap { call($0) }
  }
}
