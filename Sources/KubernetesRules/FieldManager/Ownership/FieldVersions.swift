public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
internal import KeelsonSerialization

/// Converts objects to the API versions of their field managers, for kinds with a conversion webhook.
///
/// A manager loses a field if a write changes that field in the manager's own version.
public struct FieldVersions {
  private let target: WriteTarget
  /// The subresource being written; empty for the main resource.
  private let subresource: ByteString
  /// Whether a failed conversion fails the request.
  private let isNeeded: Bool

  /// Creates the converter for a write; nil if the kind has no conversion webhook.
  public init?(_ target: WriteTarget, _ subresource: ByteString?, isNeeded: Bool = true) {
    if target.type.conversion == nil { return nil }
    self.target = target
    self.subresource = subresource ?? ""
    self.isNeeded = isNeeded
  }

  /// Returns the converted objects and the version's schema; nil if the version no longer exists.
  func converted(
    _ objects: [Value], in apiVersion: ByteString
  ) throws(APIError) -> (objects: [Value], schema: SchemaType)? {
    let type = target.type
    // Clients can write entries with any `apiVersion`, even one of another group that has the same kind.
    guard ResourceTable.groupAndVersion(apiVersion).group == type.group,
      let schema = target.kinds.schema.type(apiVersion: apiVersion, kind: type.kind)
    else { return nil }
    let result = try type.converted(
      objects, to: apiVersion, by: target.conversions, isNeeded: isNeeded)
    return (result, schema)
  }

  /// Compares two objects in each manager's version other than the request's. Unavailable versions are omitted.
  public func changes(
    from old: Value, to new: Value, for managers: [ByteString]
  ) throws(APIError) -> [ByteString: FieldComparison] {
    var changes: [ByteString: FieldComparison] = [:]
    let bare = [old, new].map { $0.withMetadata { $0["managedFields"] = nil } }
    for apiVersion in managers
    where apiVersion != target.apiVersion && changes[apiVersion] == nil {
      do throws(APIError) {
        guard let (objects, schema) = try converted(bare, in: apiVersion) else { continue }
        changes[apiVersion] = FieldComparison(
          objects[0].inResponseForm(schema), objects[1].inResponseForm(schema), ValueSchema(schema)
        ).excluding(ResetFields.of(schema, subresource))
      } catch {
        if isNeeded { throw error }
      }
    }
    return changes
  }
}
