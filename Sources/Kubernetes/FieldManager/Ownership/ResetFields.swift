public import APIMachinery
public import Documents
internal import Kinds

/// Fields that a request leaves as they are, whatever it says, so that nobody owns them by it.
public enum ResetFields {
  /// What requests for an object of a kind, or for a part of it, do not write.
  /// - Parameter subresource: the part; empty for the object itself.
  static func paths(_ schema: SchemaType?, _ subresource: String) -> [[String]] {
    guard let schema, schema.kind != nil else { return [] }
    if schema.isCustom {
      if !schema.hasStatusSubresource { return [] }
      return [[subresource == "status" ? "spec" : "status"]]
    }
    if let paths = schema.strategy?.resetFields(for: subresource) { return paths }
    return subresource.isEmpty ? usual.paths : subresource == "status" ? [["spec"]] : []
  }

  /// The same as a set.
  static func of(_ schema: SchemaType?, _ subresource: String) -> FieldSet {
    let paths = paths(schema, subresource)
    return paths == usual.paths ? usual.fields : FieldSet(paths: paths)
  }

  /// Those of most requests.
  private static let usual = (paths: [["status"]], fields: FieldSet(paths: [["status"]]))

  /// Whether requests for objects of a kind leave out no more than those of most kinds.
  public static func areUsual(_ schema: SchemaType) -> Bool { paths(schema, "") == usual.paths }

  /// What a request wants with these fields as they were.
  public static func kept(
    _ proposed: Value, from old: Value, _ schema: SchemaType?, _ subresource: String
  ) -> Value {
    proposed.resetting(paths(schema, subresource), to: old)
  }
}
