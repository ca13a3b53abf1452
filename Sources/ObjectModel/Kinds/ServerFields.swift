public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The fields that the server, not the client, sets.
public enum ServerFields {
  /// The metadata fields that are ignored in a manifest.
  public static let names = [
    \.creationTimestamp, \.deletionGracePeriodSeconds, \.deletionTimestamp, \.generation,
    \.generateName, \.managedFields, \.resourceVersion, \.selfLink, \.uid,
  ].map { (field: PartialKeyPath<ObjectMeta>) in field.fieldPath }

  /// Returns the part of an object whose changes increment `metadata.generation`.
  public static func counted(_ object: Value) -> Value {
    GenericObject(object).changed { ($0[\.metadata], $0.status, $0.apiVersion) = (nil, nil, "") }
      .raw
  }

  /// Returns whether a create request cannot set the status.
  public static func dropsStatus(_ type: ResourceType) -> Bool {
    type.subresources.contains("status") && !type.strategy.traits.keepsStatusOnCreate
  }
}
