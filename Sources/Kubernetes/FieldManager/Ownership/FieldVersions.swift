public import APIMachinery
public import Documents
public import Requests
internal import Serialization

/// Shows objects in the versions in which managers have booked their fields, for kinds whose versions have other fields.
///
/// A change takes fields away from a manager if it changes them in the manager's own version.
public struct FieldVersions {
  private let target: WriteTarget
  /// The part of the object that is written; empty for the object itself.
  private let subresource: String
  /// Whether the request is refused if a webhook cannot show the object in some version.
  private let isNeeded: Bool

  /// Nil if all versions have the same fields.
  public init?(_ target: WriteTarget, _ subresource: String?, isNeeded: Bool = true) {
    if target.type.conversion == nil { return nil }
    self.target = target
    self.subresource = subresource ?? ""
    self.isNeeded = isNeeded
  }

  /// Objects in a version, and what that is made of; nil if there is no such version any more.
  func converted(
    _ objects: [Value], in apiVersion: String
  ) throws(APIError) -> (objects: [Value], schema: SchemaType)? {
    let type = target.type
    // Clients may write down managers with any version, also of another group that has such a kind.
    guard ResourceTable.groupAndVersion(apiVersion).group == type.group,
      let schema = target.kinds.schema.type(apiVersion: apiVersion, kind: type.kind)
    else { return nil }
    let result = try type.converted(
      objects, to: apiVersion, by: target.conversions, isNeeded: isNeeded)
    return (result, schema)
  }

  /// What a change is in the versions of managers who have booked their fields in another one than the request speaks; those
  /// in which the object cannot be shown are left out.
  public func changes(
    from old: Value, to new: Value, for managers: [String]
  ) throws(APIError) -> [String: FieldComparison] {
    var changes: [String: FieldComparison] = [:]
    let bare = [old, new].map { $0.withMetadata { $0["managedFields"] = nil } }
    for apiVersion in managers
    where apiVersion != target.apiVersion && changes[apiVersion] == nil {
      let versioned: (objects: [Value], schema: SchemaType)?
      do throws(APIError) { versioned = try converted(bare, in: apiVersion) } catch {
        if isNeeded { throw error }
        versioned = nil
      }
      guard let (objects, schema) = versioned else { continue }
      changes[apiVersion] = FieldComparison(
        objects[0].inResponseForm(schema), objects[1].inResponseForm(schema), ValueSchema(schema)
      ).excluding(ResetFields.of(schema, subresource))
    }
    return changes
  }
}
