public import Documents

/// How severe the checks are.
public enum ValidationMode: String, Hashable, Sendable, CaseIterable {
  /// Whatever is wrong with an object keeps it from being stored.
  case strict
  /// Fields that the type does not have are named and left out; elements that occur twice are named.
  case warn
  /// Fields that the type does not have are left out.
  case ignore
}

/// Something that is wrong with an object, and where.
public struct Diagnostic: Hashable, Sendable {
  public var position: Position
  public var message: String
  /// Whether the object can be stored without what was found: only strict validation refuses it.
  public var isStrictOnly = false
  /// The same in the terms of the API; nil for what it refuses before it looks at single fields.
  public var cause: FieldError?

  public init(
    position: Position, message: String, isStrictOnly: Bool = false, cause: FieldError? = nil
  ) {
    self.position = position
    self.message = message
    self.isStrictOnly = isStrictOnly
    self.cause = cause
  }
}

extension FieldPath {
  /// Whether it is the object itself.
  var isRoot: Bool { steps.isEmpty }

  /// Whether it leads into the object's status.
  var isInStatus: Bool {
    if case .field("status")? = steps.first { true } else { false }
  }
}
