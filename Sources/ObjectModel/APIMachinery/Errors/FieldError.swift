public import KeelsonDocuments
public import KeelsonPrimitives

/// A validation error of one field, as `field.Error` in apimachinery and as a cause in a `Status`.
public struct FieldError: Error, Hashable, Sendable, ByteStringConvertible {
  /// The cause types that clients distinguish.
  public enum Reason: ByteString, Hashable, Sendable {
    case required = "FieldValueRequired"
    case invalid = "FieldValueInvalid"
    case notSupported = "FieldValueNotSupported"
    case forbidden = "FieldValueForbidden"
    case duplicate = "FieldValueDuplicate"
    /// Another field manager owns the field.
    case managerConflict = "FieldManagerConflict"
    case tooLong = "FieldValueTooLong"
    case typeInvalid = "FieldValueTypeInvalid"
    case notFound = "FieldValueNotFound"
    /// Not about a field: the requested resourceVersion is in the future.
    case revisionTooLarge = "ResourceVersionTooLarge"
    case internalError = "InternalError"
    case tooMany = "FieldValueTooMany"
    case namespaceTerminating = "NamespaceTerminating"
    /// Not about a field: the eviction would violate a PodDisruptionBudget.
    case disruptionBudget = "DisruptionBudget"
    /// Not about a field: a Pod's node cannot carry out a resize.
    case nodeCapacity = "NodeCapacity"
    case unsupportedPlatform = "UnsupportedPlatform"
    /// An internal error, which is not about a field.
    case unexpected = ""
  }

  /// The maximum number of errors reported for one object. A long list may have an error in every element.
  public static let countMax = 1_000

  public var reason: Reason
  /// The field's path, such as `spec.containers[0].image`.
  public var field: ByteString
  /// The message in kube-apiserver's wording: `Invalid value: -1: must be greater than or equal to 0`.
  public var message: ByteString
  /// Advice for the manifest's author that kube-apiserver's message does not include.
  public var hint = ""
  /// The offending string, which locates the error if `field` names the enclosing map or list.
  var badValue: ByteString?

  public init(
    reason: Reason, field: ByteString, message: ByteString, hint: ByteString = "",
    badValue: ByteString? = nil
  ) {
    // `countMax` bounds the memory of short errors, and many of them are discarded again.
    let size = field.utf8.count + message.utf8.count
    WorkBudget.charge(steps: 200 + size, bytes: size > 2_048 ? size : 0)
    self.reason = reason
    self.field = field
    self.message = message
    self.hint = hint
    self.badValue = badValue
  }

  public init(_ reason: Reason, _ field: ByteString, _ message: ByteString) {
    self.init(reason: reason, field: field, message: message)
  }

  public var description: ByteString { field.isEmpty ? message : "\(field): \(message)" }
}

extension [FieldError] {
  /// Adds an error, and formats it only if the list and the request's budget have room for it.
  package mutating func report(_ error: @autoclosure () -> FieldError) {
    if count < FieldError.countMax, !WorkBudget.isExceeded { append(error()) }
  }
}

extension [ByteString] {
  /// The messages as one, in brackets if there are several, like apimachinery's aggregate errors.
  package var aggregated: ByteString { count > 1 ? "[\(joined(separator: ", "))]" : first ?? "" }
}

extension FieldError {
  /// Returns the position of the field in a manifest, or that of its closest ancestor if the field is absent.
  public func position(in root: SourceNode) -> Position {
    var node = root
    var position = root.position
    for step in Self.steps(of: field) {
      switch node.content {
      case .object(let members):
        // A field may have a different name in an error than in the manifest.
        let names = [step, Self.otherNames[step] ?? step]
        guard let member = members.first(where: { names.contains($0.name) }) else {
          return position
        }
        node = member.node
        position = member.node.isNull ? member.position : node.position
      case .array(let elements):
        guard let index = Int(step), elements.indices.contains(index) else { return position }
        node = elements[index]
        position = node.position
      case .scalar: return position
      }
    }
    switch node.content {
    case .object(let members):
      if let member = members.first(where: { $0.name == badValue }) { return member.position }
      return members.first { badValue != nil && $0.node.string == badValue }?.node.position
        ?? position
    case .array(let elements):
      return elements.first { badValue != nil && $0.string == badValue }?.position ?? position
    case .scalar: return position
    }
  }

  private static let otherNames = ["clusterIPs": "clusterIP", "validation": "versions"]

  /// Splits a field path: `a.b[c.d][0]` becomes a, b, c.d and 0.
  public static func steps(of field: ByteString) -> [ByteString] {
    var steps: [ByteString] = []
    var step = ""
    var isInBrackets = false
    for character in field {
      switch character {
      case "." where !isInBrackets, "[" where !isInBrackets, "]" where isInBrackets:
        if !step.isEmpty { steps.append(step) }
        step = ""
        isInBrackets = character == "["
      default: step.append(character)
      }
    }
    return step.isEmpty ? steps : steps + [step]
  }

  public static func required(_ field: ByteString, _ rule: ByteString = "") -> FieldError {
    FieldError(.required, field, rule.isEmpty ? "Required value" : "Required value: \(rule)")
  }

  public static func invalid(_ field: ByteString, _ value: Value?, _ rule: ByteString) -> FieldError
  {
    FieldError(.invalid, field, "Invalid value: \(text(value)): \(rule)")
  }

  public static func forbidden(_ field: ByteString, _ rule: ByteString) -> FieldError {
    FieldError(.forbidden, field, "Forbidden: \(rule)")
  }

  public static func unsupported(
    _ field: ByteString, _ value: Value?, _ supported: [ByteString]
  ) -> FieldError {
    let texts = supported.map(GoText.quoted).joined(separator: ", ")
    return FieldError(
      .notSupported, field, "Unsupported value: \(text(value)): supported values: \(texts)")
  }

  /// Formats a value for an error message. A long value is truncated so that it does not hide the explanation.
  public static func text(_ value: Value?) -> ByteString {
    if case .string(let text)? = value, text.utf8.count <= 1000 { return GoText.quoted(text) }
    return WorkBudget.isExceeded ? "" : shortened((value ?? .null).json)
  }

  /// Truncates a formatted value to 1024 bytes.
  public static func shortened(_ text: some Collection<UInt8>) -> ByteString {
    if text.count <= 1024 { return ByteString(decoding: text) }
    return ByteString(decoding: text.prefix(1024)) + "..."
  }
}
