internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The functions of a `GoTemplate`: the common ones of Go, Sprig and Argo CD.
enum TemplateFunctions {
  typealias Problem = ApplicationSet.Problem

  static func call(_ name: ByteString, _ arguments: [Value]) throws(Problem) -> Value {
    let texts = arguments.compactMap(\.string)
    if texts.count == arguments.count, let result = call(name, texts: texts) { return result }
    if let result = try call(name, values: arguments) { return result }
    throw .unsupported("a template calls \(name) in a way that is not implemented")
  }

  static func isTrue(_ value: Value) -> Bool {
    ![.null, false, 0, "", .array([]), .emptyObject].contains(value)
  }

  /// Returns a scalar as a template prints it.
  static func text(of value: Value) throws(Problem) -> ByteString {
    switch value {
    case .null: return "<no value>"
    case .array, .object: throw .unsupported("a template prints \(value.kindName)")
    default: return value.string ?? value.jsonText
    }
  }

  /// Returns a text as a valid name of an object.
  static func normalized(_ text: ByteString) -> ByteString {
    let marks = Bytes("-.".utf8)
    let replaced = text.lowercased().map { scalar -> UInt8 in
      let byte = scalar.isASCII ? UInt8(scalar.value) : 0
      return isLetterOrDigit(byte) || marks.contains(byte) ? byte : marks[0]
    }
    let trimmed = replaced.prefix(253).drop(while: marks.contains).reversed().drop(
      while: marks.contains)
    return ByteString(decoding: Array(trimmed.reversed()))
  }

  private static func call(_ name: ByteString, texts: [ByteString]) -> Value? {
    guard let text = texts.last else { return nil }
    let first = texts[0]
    let steps = text.split(separator: "/").map(ByteString.init)

    switch (name, texts.count) {
    case ("lower", 1): return .string(text.lowercased())
    case ("upper", 1): return .string(text.uppercased())
    case ("trim", 1): return .string(text.trimmed)
    case ("normalize", 1): return .string(normalized(text))
    case ("base", 1): return .string(steps.last ?? ".")
    case ("dir", 1) where !text.hasPrefix("/") && !text.hasSuffix("/"):
      return .string(steps.count > 1 ? steps.dropLast().joined(separator: "/") : ".")
    case ("contains", 2): return .bool(text.contains(first))
    case ("hasPrefix", 2): return .bool(text.hasPrefix(first))
    case ("hasSuffix", 2): return .bool(text.hasSuffix(first))
    case ("trimPrefix", 2):
      return .string(text.hasPrefix(first) ? ByteString(text.dropFirst(first.count)) : text)
    case ("trimSuffix", 2):
      return .string(text.hasSuffix(first) ? ByteString(text.dropLast(first.count)) : text)
    case ("splitList", 2) where !first.isEmpty:
      let parts = text.split(separator: first, omittingEmptySubsequences: false)
      return .array(parts.map { .string(ByteString($0)) })
    case ("replace", 3)
    where !first.isEmpty && text.utf8.count * texts[1].utf8.count <= RepositoryLimits.templateBytes:
      return .string(text.replacing(first, with: texts[1]))
    default: return nil
    }
  }

  private static func call(_ name: ByteString, values: [Value]) throws(Problem) -> Value? {
    guard let first = values.first, let last = values.last else { return nil }
    switch (name, values.count) {
    case ("not", 1), ("empty", 1): return .bool(!isTrue(first))
    case ("eq", 2...): return .bool(values.dropFirst().contains(first))
    case ("ne", 2): return .bool(first != last)
    case ("default", 2): return isTrue(last) ? last : first
    case ("coalesce", _): return values.first(where: isTrue) ?? .null
    case ("ternary", 3): return last.boolValue.map { values[$0 ? 0 : 1] }
    case ("len", 1):
      let count = first.elements?.count ?? first.object?.count ?? first.string?.utf8.count
      return count.map { .integer(Int64($0)) }
    case ("first", 1): return first.elements.map { $0.first ?? .null }
    case ("last", 1): return first.elements.map { $0.last ?? .null }
    case ("hasKey", 2): return last.string.map { .bool(first[$0] != nil) }
    case ("get", 2): return last.string.map { first[$0] ?? "" }
    case ("index", 2...): return try element(at: values.dropFirst(), of: first)
    case ("dig", 3...):
      return last.value(at: values.dropLast(2).compactMap(\.string)) ?? values[values.count - 2]
    default: return try formatted(name, values).map(Value.string)
    }
  }

  private static func element(at keys: ArraySlice<Value>, of base: Value) throws(Problem) -> Value?
  {
    var value = base
    for key in keys {
      if let name = key.string, value.object != nil {
        value = value[name] ?? .null
      } else if let index = key.integerValue, let elements = value.elements {
        guard elements.indices.contains(Int(index)) else {
          throw .invalid(
            "a template uses the index \(index) of a list with \(elements.count) elements")
        }
        value = elements[Int(index)]
      } else {
        return nil
      }
    }
    return value
  }

  private static func formatted(_ name: ByteString, _ values: [Value]) throws(Problem)
    -> ByteString?
  {
    let first = values[0]
    let last = values[values.count - 1]
    switch (name, values.count) {
    case ("toString", 1): return try text(of: first)
    case ("quote", 1): return first.isNull ? "" : Value.string(try text(of: first)).jsonText
    case ("toJson", 1): return first.jsonText
    case ("toYaml", 1):
      return first.yaml.hasSuffix("\n") ? ByteString(first.yaml.dropLast()) : first.yaml
    case ("join", 2):
      guard let separator = first.string, separator.utf8.count <= 16, let parts = last.elements
      else { return nil }
      return try parts.map(text(of:)).joined(separator: separator)
    case ("trunc", 2):
      guard let count = first.integerValue, let text = last.string else { return nil }
      return ByteString(
        count < 0 ? text.suffix(Int(clamping: count.magnitude)) : text.prefix(Int(count)))
    case ("indent", 2), ("nindent", 2):
      guard let count = first.integerValue, (0...200).contains(count), let text = last.string else {
        return nil
      }
      let margin = ByteString(repeating: " ", count: Int(count))
      return (name == "nindent" ? "\n" : "") + margin + text.replacing("\n", with: "\n" + margin)
    case ("printf", _):
      let parts = first.string?.split(separator: "%", omittingEmptySubsequences: false) ?? []
      guard parts.count == values.count,
        parts.dropFirst().allSatisfy({ ["s", "v", "d"].contains($0.first) })
      else { return nil }
      var result = ByteString(parts[0])
      for (part, value) in zip(parts, values).dropFirst() {
        result += try text(of: value) + ByteString(part.dropFirst())
      }
      return result
    default: return nil
    }
  }
}
