public import APIMachinery
public import Documents

/// What may not change in an object's metadata.
public enum MetadataRules {
  private static let fixed = [
    "name", "namespace", "uid", "creationTimestamp", "deletionTimestamp",
    "deletionGracePeriodSeconds",
  ]

  /// All that a new version of an object changes and must not.
  public static func errors(from old: Value, to new: Value) -> [FieldError] {
    let (old, new) = (old["metadata"], new["metadata"])
    return fixed.compactMap { field in
      let (before, after) = (old?[field], new?[field])
      if before == after { return nil }
      return .invalid("metadata.\(field)", after, "field is immutable")
    }
  }
}
