public import KeelsonDocuments
public import KeelsonPrimitives

/// How unknown and duplicate fields are handled: the `fieldValidation` parameter.
public enum ValidationMode: ByteString, Hashable, Sendable, CaseIterable {
  /// Unknown and duplicate fields cause the request to be rejected.
  case strict
  /// Unknown fields are dropped. Unknown and duplicate fields cause warnings.
  case warn
  /// Unknown fields are dropped silently.
  case ignore
}

/// A problem in a manifest, with its source position.
public struct Diagnostic: Hashable, Sendable {
  public var position: Position
  public var message: ByteString
  /// Whether only strict validation rejects the object. Other modes drop the offending field.
  public var isStrictOnly = false
  /// The equivalent API error; nil for problems that kube-apiserver rejects while decoding.
  public var cause: FieldError?

  public init(
    position: Position, message: ByteString, isStrictOnly: Bool = false, cause: FieldError? = nil
  ) {
    self.position = position
    self.message = message
    self.isStrictOnly = isStrictOnly
    self.cause = cause
  }
}

extension FieldPath {
  var isRoot: Bool { steps.isEmpty }

  var isInStatus: Bool {
    if case .field("status")? = steps.first { true } else { false }
  }
}
