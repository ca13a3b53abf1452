package import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
package import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization

/// An update or a deletion that decodes only a part of the stored object, and reuses the bytes of the rest.
///
/// `ObjectUpdate` plans it like any other. If that fails for any reason but a conflict, it is planned
/// again with the whole object, so errors do not depend on what was skipped. See ADR 6.
struct PartialUpdate: Sendable {
  private struct Kind {
    let form: StoredForm
    /// The large fields that a write may skip, with their protobuf numbers.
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
    return
      (request.patch?.leavesAlone(managedFieldsPath)
      ?? (request.verb == .update || request.verb == .delete))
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
    for field in Self.keepsSpec(request) ? kind.unreadByStatus : []
    where request.patch?.leavesAlone(field.path) ?? (field.path[0] == "spec") {
      skipped.insert(field.numbers)
      skipsContent = true
    }
    guard let stored = PartialObject(current.value, kind.form, skipping: skipped) else {
      return nil
    }
    // An object that no API server has written may lack defaults in the skipped fields.
    if skipsContent, request.subresource == nil, stored.managedFields.isEmpty { return nil }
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
    if request.subresource == nil, let sent = request.encodedBody?.object,
      !sent.managedFields.isEmpty,
      !sent.managedFields.elementsEqual(
        stored.managedFields,
        by: {
          sent.bytes[$0] == stored.bytes[$1]
        })
    {
      return nil
    }
    (self.stored, self.skipsContent) = (stored, skipsContent)
  }

  /// Whether a request can neither change `spec`, nor needs its large fields.
  private static func keepsSpec(_ request: WriteRequest) -> Bool {
    if request.subresource != nil || request.verb == .delete { return true }
    // A workload's metadata is validated with its template, and any update is checked for privileged containers.
    return request.patch?.leavesAlone(["spec"]) == true && request.settings.allowsPrivileged
      && request.target.type.strategy.traits.podTemplatePath == nil
  }

  var value: StoredValue { .protobuf(DecodedObject(value: stored.value, issues: [])) }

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

/// The protobuf body of an update, whose `managedFields` are decoded only if they are not the stored ones.
package final class EncodedBody: Sendable {
  package let object: PartialObject

  /// Returns nil unless `kind` is the type's storage version, and the body is a well-formed object of that kind.
  package init?(_ bytes: Bytes, _ type: ResourceType, as kind: GroupVersionKind) throws(APIError) {
    guard kind.kind == type.kind, kind.apiVersion == type.storageVersion,
      bytes.count <= ObjectBody.bytesMax, let form = StoredForm(type)
    else { return nil }
    try WorkBudget.require(steps: bytes.count)
    guard let object = PartialObject(bytes, form, skipping: .init()) else { return nil }
    self.object = object
  }
}
