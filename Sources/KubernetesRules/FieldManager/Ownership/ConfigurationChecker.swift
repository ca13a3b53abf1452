internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Validates an apply configuration against the schema, so that it can be merged field by field.
public struct ConfigurationChecker {
  private var path: [PathElement] = []
  private var errorMessages: [ByteString] = []

  private static let errorsMax = 100

  /// Returns kube-apiserver's message for an invalid configuration; nil if it is valid.
  public static func errorMessage(about configuration: Value, _ schema: ValueSchema) -> ByteString?
  {
    var checker = ConfigurationChecker()
    checker.check(configuration, schema)
    guard let first = checker.errorMessages.first else { return nil }
    if checker.errorMessages.count == 1 { return first }
    return "errors:\n" + checker.errorMessages.map { "  \($0)" }.joined(separator: "\n")
  }

  private mutating func report(_ message: ByteString) {
    if errorMessages.count == Self.errorsMax || WorkBudget.isExceeded { return }
    let title = path.map(\.title).joined()
    WorkBudget.charge(bytes: title.utf8.count + message.utf8.count)
    errorMessages.append(title.isEmpty ? message : "\(title): \(message)")
  }

  private mutating func check(_ value: Value, at step: PathElement, _ schema: ValueSchema) {
    path.append(step)
    check(value, schema)
    path.removeLast()
  }

  private mutating func check(_ value: Value, _ schema: ValueSchema) {
    if let errorMessage = schema.errorMessage(about: value) {
      report(errorMessage)
      return
    }
    switch value {
    case .object(let object):
      for member in object.members {
        guard let inner = schema.member(member.name)?.schema else {
          path.append(.field(member.name))
          report("field not declared in schema")
          path.removeLast()
          return
        }
        check(member.value, at: .field(member.name), inner)
      }
    case .array(let elements):
      guard case .elements(let keys) = schema.parts(of: value) else {
        for (index, element) in elements.enumerated() {
          check(element, at: .index(index), schema.element)
        }
        return
      }
      var seen: Set<PathElement> = []
      for (index, element) in elements.enumerated() {
        guard let step = schema.step(to: element, keys: keys) else {
          report("element \(index): \(Self.namelessElement(element, keys))")
          return
        }
        if !seen.insert(step).inserted { report("duplicate entries for key \(step.title)") }
        check(element, at: step, schema.element)
      }
    default: break
    }
  }

  private static func namelessElement(_ element: Value, _ keys: [ByteString]) -> ByteString {
    switch (keys.isEmpty, element) {
    case (true, .object): return "associative list without keys has an element that's a map type"
    case (true, .array): return "not supported: associative list with lists as elements"
    case (true, _): return "associative list without keys has an element that's an explicit null"
    case (false, .null): return "associative list with keys may not have a null element"
    case (false, .object):
      let names = keys.map { "\"\($0)\"" }.joined(separator: " ")
      return "associative list with keys has an element that omits all key fields [\(names)] "
        + "(and doesn't have default values for any key fields)"
    default: return "associative list with keys may not have non-map elements"
    }
  }
}

extension ValueSchema {
  /// The value types that structured-merge-diff distinguishes.
  private enum Form {
    case numeric, string, boolean, scalar, list, map, any
  }

  private var form: Form {
    switch self {
    case .opaque, .free: return .any
    case .typed(let type, _, _):
      switch type {
      case .int32, .int64, .double: return .numeric
      case .string, .bytes: return .string
      case .boolean: return .boolean
      case .time, .microTime: return .scalar
      case .list: return .list
      case .structure, .map: return .map
      case .intOrString, .quantity, .any, .either: return .any
      }
    case .openAPI(let schema, _):
      switch schema["type"]?.string {
      case "integer", "number": return .numeric
      case "string": return (schema["format"] ?? "byte") == "byte" ? .string : .scalar
      case "boolean": return .boolean
      case "array": return .list
      case "object": return .map
      default: return .any
      }
    }
  }

  /// Returns kube-apiserver's message for a value of the wrong type; nil if the type matches.
  fileprivate func errorMessage(about value: Value) -> ByteString? {
    switch (form, value) {
    case (_, .null), (.any, _), (.numeric, .integer), (.numeric, .number), (.string, .string),
      (.boolean, .bool), (.list, .array), (.map, .object), (.scalar, .string),
      (.scalar, .integer), (.scalar, .number), (.scalar, .bool):
      nil
    case (.numeric, _): "expected numeric (int or float), got \(GoText.type(of: value))"
    case (.string, _): "expected string, got &value.valueUnstructured{Value:\(GoText.text(value))}"
    case (.boolean, _): "expected boolean, got &{\(GoText.text(value))}"
    case (.scalar, _): "expected any scalar, got &{\(GoText.text(value))}"
    case (.list, _): "expected list, got &{\(GoText.text(value))}"
    case (.map, _): "expected map, got &{\(GoText.text(value))}"
    }
  }
}
