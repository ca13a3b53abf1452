internal import APIMachinery
internal import Documents
internal import FieldManager
internal import Kinds
internal import Primitives
internal import Requests
internal import Serialization

/// An update that decodes only a part of the stored object, and reuses the bytes of the rest.
///
/// `ObjectUpdate` plans it like any other. If that fails for any reason but a conflict, it is planned
/// again with the whole object, so errors do not depend on what was skipped. See ADR 6.
struct PartialUpdate: Sendable {
  private struct Kind {
    let form: StoredForm
    /// The fields that a write to `status` may skip, with their protobuf numbers.
    let unreadByStatus: [(path: [ByteString], numbers: [UInt32])]
  }

  /// By `ResourceType.builtInIndex`; nil for kinds that are always decoded whole.
  private static let kinds: [Kind?] = {
    var kinds = [Kind?](repeating: nil, count: ResourceType.builtInKinds.count)
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      let traits = type.strategy.traits
      guard let index = type.builtInIndex, let form = StoredForm(type),
        !RawExtensions.occur(in: type), !traits.allocatesAddresses
      else { continue }
      let paths = traits.podTemplatePath.map { [$0] } ?? traits.unreadByStatus
      kinds[index] = Kind(
        form: form, unreadByStatus: paths.map { ($0, MessageLookup.numbers($0, of: type)) })
    }
    return kinds
  }()

  private static let managedFieldsPath = ["metadata", "managedFields"]

  static let needsWholeObject = APIError.internalError("the update needs the whole object")

  let stored: PartialObject
  /// Whether it skips more than `managedFields`.
  let skipsContent: Bool

  /// Whether a request can be partial, as far as that does not depend on the stored object.
  static func suits(_ request: WriteRequest) -> Bool {
    let target = request.target
    guard let index = target.type.builtInIndex, kinds[index] != nil else { return false }
    return (request.patch?.leavesAlone(managedFieldsPath) ?? (request.verb == .update))
      && (request.subresource == nil || request.subresource == "status")
      && target.apiVersion == target.type.storageVersion && !target.options.isDryRun
      && !target.dropsManagedFields && !request.decodesWholeObject
  }

  init?(_ request: WriteRequest, _ current: StoredRecord) {
    // Policies, webhooks and quotas can read any field.
    guard Self.suits(request), !request.needsSlowAdmission, request.quotas == nil,
      let kind = request.target.type.builtInIndex.flatMap({ Self.kinds[$0] })
    else { return nil }
    var (skipped, skipsContent) = (PartialObject.Fields(), false)
    for field in request.subresource == nil ? [] : kind.unreadByStatus
    where request.patch?.leavesAlone(field.path) ?? (field.path[0] == "spec") {
      skipped.insert(field.numbers)
      skipsContent = true
    }
    guard let stored = PartialObject(current.value, kind.form, skipping: skipped) else {
      return nil
    }
    // A workload without labels may get those of its template.
    if skipsContent, stored.value[path: "metadata", "labels"] == nil,
      request.target.type.strategy.traits.podTemplatePath != nil
    {
      return nil
    }
    // Only a write to the main resource can replace `managedFields`.
    if request.subresource == nil, let sent = request.body?[path: "metadata", "managedFields"],
      !EncodedManagedFields(of: stored).equal(sent)
    {
      return nil
    }
    (self.stored, self.skipsContent) = (stored, skipsContent)
  }

  /// Returns the value to store. `changes` are those of the request, without the server's own.
  func encoded(
    _ new: Value, replacing old: Value, _ changes: FieldComparison, _ target: WriteTarget,
    _ subresource: ByteString
  ) throws(APIError) -> Bytes {
    let manager = ManagedFields.Manager(
      target.options.manager, applies: false, apiVersion: target.apiVersion,
      subresource: subresource)
    // If the server has undone the changes, it depends on their owners whether anything is written.
    guard changes.isEmpty || new != old,
      let managedFields = EncodedManagedFields(of: stored).recording(
        changes, by: manager, at: target.stamp.seconds),
      let bytes = stored.encoded(
        new.withMetadata { $0["resourceVersion"] = nil }, managedFields: managedFields)
    else { throw Self.needsWholeObject }
    return bytes
  }
}
