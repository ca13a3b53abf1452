public import APIMachinery
public import Documents

/// Fields that a request leaves as they are, whatever it says, so that nobody owns them by it.
public enum UnwrittenFields {
  /// What requests for an object of a kind, or for a part of it, do not write.
  /// - Parameter subresource: the part; empty for the object itself.
  static func paths(_ schema: SchemaType?, _ subresource: String) -> [[String]] {
    guard let schema, let kind = schema.kind?.kind else { return [] }
    if schema.isCustom {
      if !schema.hasStatusSubresource { return [] }
      return [[subresource == "status" ? "spec" : "status"]]
    }
    switch (subresource, kind) {
    // Who asks for a certificate may say once what for, and then nobody.
    case ("", "CertificateSigningRequest"): return [["spec"], ["status"]]
    // What holds a namespace back changes only through a part of its own.
    case ("", "Namespace"): return [["spec", "finalizers"], ["status"]]
    case ("", _): return [["status"]]
    case ("approval", _): return [["spec"], ["status", "certificate"]]
    case ("status", "CertificateSigningRequest"): return [["spec"], ["status", "conditions"]]
    case ("status", "Deployment"): return [["spec"], ["metadata", "labels"]]
    case ("status", "Pod"):
      return [["spec"], ["metadata", "deletionTimestamp"], ["metadata", "ownerReferences"]]
    case ("status", _): return [["spec"]]
    default: return []
    }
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
    paths(schema, subresource).reduce(proposed) { $0.with(path: $1[...], old.value(at: $1)) }
  }
}
