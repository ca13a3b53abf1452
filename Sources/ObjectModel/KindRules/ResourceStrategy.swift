package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// How the objects of one kind are created and updated. Every requirement has a default.
///
/// To add a kind, add its schema (scripts/generate/tables/README.md), write a strategy in the folder of its API group, and list
/// it at the top of that module. A kind that needs more also adopts the protocols in `OptionalStrategies.swift`.
package protocol ResourceStrategy<Object>: Sendable {
  associatedtype Object: ObjectView

  /// The kinds that the strategy applies to, each with its group: `apps/Deployment`, `/Pod`.
  /// By default, the kind of `Object`.
  static var kinds: [ByteString] { get }
  static var traits: KindTraits { get }
  /// Defaults and validation of schema types, wherever they occur: those of `PodSpec` also apply to templates.
  static var typeRules: [TypeRule] { get }

  // A strategy that implements one of the next three sets `KindTraits.defaultsWholeObjects`.

  /// Converts write-only input fields to their stored form.
  func normalize(_ object: Object) -> Object
  /// Sets the defaults that the schema cannot express, and that the request's field manager owns, before admission.
  func withOwnedDefaults(_ object: Object, now: ByteString) -> Object
  /// Gives an old object, when it is read, the fields that follow from those that preceded them.
  /// - Parameter stored: the object before it got its defaults.
  /// - Parameter prefersIPv6: whether the cluster's primary Service range is IPv6.
  func prepareForRead(_ object: inout Object, stored: Object, prefersIPv6: Bool)
  /// Sets server-owned fields of a new object, after defaulting and mutating admission.
  func prepareForCreate(_ object: inout Object, now: ByteString)
  /// Sets or restores server-owned fields of an updated object, after defaulting and mutating admission.
  func prepareForUpdate(_ object: inout Object, from old: Object, now: ByteString)

  static var immutableFields: [Object.Field] { get }
  /// Reports the forbidden changes that `immutableFields` cannot express. Both objects have their defaults.
  func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker)
  /// Validates embedded data, such as PEM blocks. It runs only for an object without other errors.
  func validateContent(of new: Object, replacing old: Object?, subresource: ByteString?)
    -> [FieldError]
  func warnings(for object: Object, replacing old: Object?) -> [ByteString]
}

extension ResourceStrategy {
  package static var kinds: [ByteString] {
    guard let kind = Object.schemaType.kind else { fatalError("\(Object.self) is not a kind") }
    return ["\(ResourceTable.groupAndVersion(kind.apiVersion).group)/\(kind.kind)"]
  }

  package static var traits: KindTraits { KindTraits() }
  package static var typeRules: [TypeRule] { [] }
  package func normalize(_ object: Object) -> Object { object }
  package func withOwnedDefaults(_ object: Object, now: ByteString) -> Object { object }
  package func prepareForRead(_ object: inout Object, stored: Object, prefersIPv6: Bool) {}
  package func prepareForCreate(_ object: inout Object, now: ByteString) {}
  package func prepareForUpdate(_ object: inout Object, from old: Object, now: ByteString) {}
  package static var immutableFields: [Object.Field] { [] }
  package func validateUpdate(from old: Object, to new: Object, _ checker: inout RuleChecker) {}
  package func validateContent(of new: Object, replacing old: Object?, subresource: ByteString?)
    -> [FieldError]
  { [] }
  package func warnings(for object: Object, replacing old: Object?) -> [ByteString] { [] }
}
