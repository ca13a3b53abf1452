public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates that an update does not change immutable metadata.
public enum MetadataRules {
  private static let fixed: [ObjectMeta.Field] = [
    \.name, \.namespace, \.uid, \.creationTimestamp, \.deletionTimestamp,
    \.deletionGracePeriodSeconds,
  ]

  public static func errors(from old: Value, to new: Value) -> [FieldError] {
    let (old, new) = (old.metadata, new.metadata)
    return fixed.compactMap { field in
      let (before, after) = (old[field], new[field])
      if before == after { return nil }
      return .invalid("\(\GenericObject.metadata).\(field)", after, "field is immutable")
    }
  }
}
