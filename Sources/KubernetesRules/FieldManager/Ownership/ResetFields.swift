public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

/// The fields that a write cannot change and therefore never owns, like `GetResetFields` in kube-apiserver.
public enum ResetFields {
  /// Returns the paths of the fields that a write resets. `subresource` is empty for the main resource.
  private static func paths(_ schema: SchemaType?, _ subresource: ByteString) -> [[ByteString]] {
    guard let schema, schema.kind != nil else { return [] }
    if schema.isCustom {
      if !schema.hasStatusSubresource { return [] }
      return [[subresource == "status" ? "spec" : "status"]]
    }
    if let paths = schema.strategy?.resetFields(for: subresource) { return paths }
    return subresource.isEmpty ? usual.paths : subresource == "status" ? [["spec"]] : []
  }

  static func of(_ schema: SchemaType?, _ subresource: ByteString) -> FieldSet {
    if let known = known(schema, subresource) { return known.fields }
    var paths = paths(schema, subresource)
    // A custom resource's `status` changes no metadata. `kept` leaves that to the update, which needs its preconditions.
    if subresource == "status", schema?.isCustom == true { paths.append(["metadata"]) }
    return paths == usual.paths ? usual.fields : FieldSet(paths: paths)
  }

  private typealias Entry = (paths: [[ByteString]], fields: FieldSet)

  private static func known(_ schema: SchemaType?, _ subresource: ByteString) -> Entry? {
    subresource == "status" ? schema?.builtInIndex.map { ofStatus[$0] } : nil
  }

  /// The reset fields of `status`, by schema type index.
  private static let ofStatus: [Entry] = Schema.types.map {
    let paths = paths($0, "status")
    return (paths, FieldSet(paths: paths))
  }

  /// The fields that most writes cannot change: only `status`.
  private static let usual = (paths: [["status"]], fields: FieldSet(paths: [["status"]]))

  /// Returns whether writes to the kind's main resource reset exactly `status`.
  public static func areUsual(_ schema: SchemaType) -> Bool { paths(schema, "") == usual.paths }

  /// Returns the proposed object with the reset fields restored from the old object.
  public static func kept(
    _ proposed: Value, from old: Value, _ schema: SchemaType?, _ subresource: ByteString
  ) -> Value {
    proposed.resetting(known(schema, subresource)?.paths ?? paths(schema, subresource), to: old)
  }
}
