package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives

/// A kind with columns besides the name and the age.
package protocol TableStrategy<Object>: ResourceStrategy {
  /// The table cells by column name. The schema lists the columns.
  static var cells: [ByteString: CellOf<Object>] { get }
}

/// A kind with field selectors besides `metadata.name` and `metadata.namespace`.
package protocol SelectorStrategy: ResourceStrategy {
  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]?
  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString
}

/// A kind with rules for its subresources, such as `status`.
package protocol SubresourceStrategy<Object>: ResourceStrategy {
  /// Returns the fields that a write cannot change; nil for the usual ones, `status` or `spec`.
  /// - Parameter subresource: empty for the object itself.
  func resetFields(for subresource: ByteString) -> [PartialKeyPath<Object>]?
  /// Applies a write that changes less than its `resetFields` allow; nil for the generic handling.
  func merge(_ subresource: ByteString, of proposed: Object, into old: Object, now: ByteString)
    -> Object?
  /// Returns the fields of `spec` that are immutable except through this subresource.
  func specFields(writtenBy subresource: ByteString) -> [PartialKeyPath<Object>]
  func validateStatus(of object: Object, _ checker: inout RuleChecker)
  func validate(
    _ subresource: ByteString, from old: Object, to new: Object, _ checker: inout RuleChecker)
}

/// A kind whose deletion waits for more than `metadata.finalizers`.
package protocol DeletionStrategy<Object>: ResourceStrategy {
  /// Whether finalizers outside `metadata.finalizers` block the deletion.
  func hasOwnFinalizers(_ object: Object) -> Bool
  func deletion(of object: Object, _ context: DeletionContext) -> Deletion
}

/// A kind with rules for an object as it was sent, before it has its defaults.
package protocol RequestStrategy<Object>: ResourceStrategy {
  /// Returns why kube-apiserver could not convert a request to its internal version.
  func conversionError(in request: Object) -> ByteString?
  /// Rejects empty lists, where an absent list is valid. Defaulting removes them before other rules run.
  func validateEmptyLists(in request: Object) -> [FieldError]
  /// Whether a create request reports errors in the metadata only if the other fields have none.
  func validatesMetadataLast(in apiVersion: ByteString) -> Bool
  /// Keeps list elements that the server added, when an imported manifest replaces the whole list.
  func keepUnlistedElements(in object: inout Object, of old: Object)
}

extension SelectorStrategy {
  package func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
    SelectableField.unsupportedMessage(name)
  }
}

extension SubresourceStrategy {
  package func resetFields(for subresource: ByteString) -> [PartialKeyPath<Object>]? { nil }
  package func merge(
    _ subresource: ByteString, of proposed: Object, into old: Object, now: ByteString
  )
    -> Object?
  { nil }
  package func specFields(writtenBy subresource: ByteString) -> [PartialKeyPath<Object>] { [] }
  package func validateStatus(of object: Object, _ checker: inout RuleChecker) {}
  package func validate(
    _ subresource: ByteString, from old: Object, to new: Object, _ checker: inout RuleChecker
  ) {}
}

extension DeletionStrategy {
  package func hasOwnFinalizers(_ object: Object) -> Bool { false }
}

extension RequestStrategy {
  package func conversionError(in request: Object) -> ByteString? { nil }
  package func validateEmptyLists(in request: Object) -> [FieldError] { [] }
  package func validatesMetadataLast(in apiVersion: ByteString) -> Bool { false }
  package func keepUnlistedElements(in object: inout Object, of old: Object) {}
}
