internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Fills the parameters of a generator into the strings of an ApplicationSet.
///
/// With `goTemplate`, parameters are nested values. Otherwise they are strings with dotted names.
struct ParameterTemplates {
  typealias Problem = ApplicationSet.Problem

  let usesGo: Bool
  private let failsOnMissingKeys: Bool

  init(_ spec: inout Fields) {
    usesGo = spec.flag("goTemplate")
    failsOnMissingKeys = spec.strings("goTemplateOptions").contains("missingkey=error")
  }

  /// Renders all strings in a value, including the names of its fields.
  func rendered(_ value: Value, with parameters: Value) throws(Problem) -> Value {
    switch value {
    case .string(let text): return .string(try rendered(text, with: parameters))
    case .array(let elements):
      return .array(
        try elements.map { element throws(Problem) in try rendered(element, with: parameters) })
    case .object(let object):
      var result = Value.Object()
      for member in object.members {
        result[try rendered(member.name, with: parameters)] = try rendered(
          member.value, with: parameters)
      }
      return .object(result)
    default: return value
    }
  }

  func rendered(_ text: ByteString, with parameters: Value) throws(Problem) -> ByteString {
    guard text.contains("{{") else { return text }
    if usesGo {
      return try GoTemplate(text).rendered(with: parameters, failsOnMissingKeys: failsOnMissingKeys)
    }

    // A tag that names no parameter stays as it is.
    let parts = text.split(separator: "{{", omittingEmptySubsequences: false)
    var result = ByteString(parts[0])
    for part in parts.dropFirst() {
      let sides = part.split(separator: "}}", maxSplits: 1, omittingEmptySubsequences: false)
      if sides.count == 2, let value = parameters[sides[0].trimmed]?.string {
        result += value + ByteString(sides[1])
      } else {
        result += "{{" + ByteString(part)
      }
      try GoTemplate.checkSize(result.utf8.count)
    }
    return result
  }

  /// Returns nested values in the form that this kind of template takes.
  func parameters(from value: Value) -> Value { usesGo ? value : Self.flattened(value) }

  /// Returns the scalars of a value as strings, under names such as `cluster.zones.0`.
  static func flattened(_ value: Value) -> Value {
    var result = Value.Object()
    var pending: [(name: ByteString, value: Value)] = (value.object?.members ?? []).map {
      ($0.name, $0.value)
    }
    while let (name, value) = pending.popLast() {
      switch value {
      case .object(let object): pending += object.members.map { ("\(name).\($0.name)", $0.value) }
      case .array(let elements): pending += elements.enumerated().map { ("\(name).\($0)", $1) }
      default: result[name] = .string(value.string ?? value.jsonText)
      }
    }
    return .object(result)
  }
}
