public import Documents

/// What is wrong with one field of an object, in the terms in which the Kubernetes API answers.
public struct FieldError: Error, Hashable, Sendable, CustomStringConvertible {
  /// The kinds of mistakes that clients tell apart.
  public enum Reason: String, Hashable, Sendable {
    /// There is no value, and there must be one.
    case required = "FieldValueRequired"
    /// The value breaks a rule.
    case invalid = "FieldValueInvalid"
    /// The value is not one of those that are known.
    case notSupported = "FieldValueNotSupported"
    /// There must be no value, or not this one, because of others.
    case forbidden = "FieldValueForbidden"
    /// The value occurs before, where each may occur once.
    case duplicate = "FieldValueDuplicate"
    /// Another manager set the field.
    case managerConflict = "FieldManagerConflict"
    /// The value has too many bytes.
    case tooLong = "FieldValueTooLong"
    /// The value is of another type.
    case typeInvalid = "FieldValueTypeInvalid"
    /// The value names something that is not there.
    case notFound = "FieldValueNotFound"
    /// No field: the revision that is asked for is still to come.
    case revisionTooLarge = "ResourceVersionTooLarge"
    /// The value has more elements than it may.
    case tooMany = "FieldValueTooMany"
    /// The namespace is being deleted, so that nothing new can be made in it.
    case namespaceTerminating = "NamespaceTerminating"
    /// No field: a pod stays because too few of its kind would be left.
    case disruptionBudget = "DisruptionBudget"
    /// It is not about a field at all.
    case unexpected = ""
  }

  /// The most mistakes that are told of one object: a long list may have one in each element.
  public static let countMax = 1_000

  /// What kind of mistake it is.
  public var reason: Reason
  /// Where, such as `spec.containers[0].image`.
  public var field: String
  /// What is wrong, in the API's own words: `Invalid value: -1: must be greater than or equal to 0`.
  public var message: String
  /// What may help whoever wrote the object, beyond what the API says.
  public var hint = ""
  /// The text that is wrong, where the field is the map or the list around it.
  var badValue: String?

  public init(
    reason: Reason, field: String, message: String, hint: String = "", badValue: String? = nil
  ) {
    self.reason = reason
    self.field = field
    self.message = message
    self.hint = hint
    self.badValue = badValue
  }

  /// Says what is wrong with a field.
  public init(_ reason: Reason, _ field: String, _ message: String) {
    self.init(reason: reason, field: field, message: message)
  }

  /// `FIELD: MESSAGE`.
  public var description: String { field.isEmpty ? message : "\(field): \(message)" }
}

extension FieldError {
  /// The part of a manifest that the field lies in: the last one on the way that is there, or that names it.
  public func position(in root: Node) -> Position {
    var node = root
    var position = root.position
    for step in Self.steps(of: field) {
      switch node.content {
      case .object(let members):
        // The API names some fields otherwise than a manifest does.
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
      return members.first { badValue != nil && $0.node.text == badValue }?.node.position
        ?? position
    case .array(let elements):
      return elements.first { badValue != nil && $0.text == badValue }?.position ?? position
    case .scalar: return position
    }
  }

  private static let otherNames = ["clusterIPs": "clusterIP", "validation": "versions"]

  /// `a.b[c.d][0]` has the steps a, b, c.d and 0.
  public static func steps(of field: String) -> [String] {
    var steps: [String] = []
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

  /// There is no value, and there must be one.
  public static func required(_ field: String, _ rule: String = "") -> FieldError {
    FieldError(.required, field, rule.isEmpty ? "Required value" : "Required value: \(rule)")
  }

  /// The value breaks a rule.
  public static func invalid(_ field: String, _ value: Value?, _ rule: String) -> FieldError {
    FieldError(.invalid, field, "Invalid value: \(text(value)): \(rule)")
  }

  /// There must be no value, or not this one.
  public static func forbidden(_ field: String, _ rule: String) -> FieldError {
    FieldError(.forbidden, field, "Forbidden: \(rule)")
  }

  /// The value is not one of those that are known.
  public static func unsupported(
    _ field: String, _ value: Value?, _ supported: [String]
  ) -> FieldError {
    let texts = supported.map(GoText.quoted).joined(separator: ", ")
    return FieldError(
      .notSupported, field, "Unsupported value: \(text(value)): supported values: \(texts)")
  }

  /// A value as messages show it. The end of a long one would hide what is said about it, and is left out.
  public static func text(_ value: Value?) -> String {
    if case .string(let text)? = value, text.utf8.count <= 1000 { return GoText.quoted(text) }
    return shortened((value ?? .null).json)
  }

  /// The text that messages show of a value.
  public static func shortened(_ text: some Collection<UInt8>) -> String {
    if text.count <= 1024 { return String(decoding: text, as: UTF8.self) }
    return String(decoding: text.prefix(1024), as: UTF8.self) + "..."
  }
}
