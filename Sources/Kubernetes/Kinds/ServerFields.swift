public import APIMachinery
public import Documents

/// What an API server says of objects, and what of them it leaves to others.
public enum ServerFields {
  /// Metadata that a manifest may say, but only a server sets.
  public static let names = [
    "creationTimestamp", "deletionGracePeriodSeconds", "deletionTimestamp", "generation",
    "generateName", "managedFields", "resourceVersion", "selfLink", "uid",
  ]

  /// What a generation counts the changes of.
  public static func counted(_ object: Value) -> Value {
    guard case .object(var object) = object else { return object }
    object["metadata"] = nil
    object["status"] = nil
    object["apiVersion"] = nil
    return .object(object)
  }

  /// Whether a create request cannot set the status.
  public static func dropsStatus(_ type: ResourceType) -> Bool {
    type.subresources.contains("status") && !type.strategy.keepsStatusOnCreate
  }
}
