internal import Glibc
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Replaces `${NAME}` and its variants in a text, as Flux's `postBuild` does.
struct Substitution {
  enum Variable {
    case known(ByteString)
    /// It has a value, which the repository does not tell.
    case hidden
    /// It may have a value. A default in the text is taken for it.
    case uncertain
    /// It has no value, which is an error unless the text has a default.
    case undefined
    /// The expression stays as it is.
    case literal
  }

  private let text: Bytes
  private var offset = 0
  private let lookUp: (ByteString) -> Variable
  private let marker: (ByteString) -> ByteString

  private static let defaulting = [":-", ":=", ":+", ":?", "="]
  /// An operator precedes those that it starts with.
  private static let operators =
    defaulting + ["^^", "^", ",,", ",", "##", "#", "%%", "%", "//", "/#", "/%", "/", ":"]

  /// - Parameter isStrict: whether Flux is known to substitute. If not, `$$` and malformed
  ///   expressions stay.
  /// - Parameter marker: returns the text for a variable whose value is unknown or undefined.
  static func apply(
    to text: ByteString, isStrict: Bool, lookUp: @escaping (ByteString) -> Variable,
    marker: @escaping (ByteString) -> ByteString
  ) throws(SourceError) -> Bytes {
    var reader = Substitution(text: Bytes(text.utf8), lookUp: lookUp, marker: marker)
    return try reader.readAll(isStrict: isStrict)
  }

  private init(
    text: Bytes, lookUp: @escaping (ByteString) -> Variable,
    marker: @escaping (ByteString) -> ByteString
  ) {
    self.text = text
    self.lookUp = lookUp
    self.marker = marker
  }

  private mutating func readAll(isStrict: Bool) throws(SourceError) -> Bytes {
    var result = Bytes()
    while let start = text[offset...].firstIndex(of: UInt8(ascii: "$")) {
      result += text[offset..<start]
      offset = start + 1
      if skip("{") {
        do { result += try readExpression(depth: 1) } catch {
          let shown = text[start...].prefix(40).prefix { $0 != UInt8(ascii: "\n") }
          if isStrict { throw SourceError("\(ByteString(decoding: shown)): \(error.message)") }
          result += text[start..<offset]
        }
      } else {
        result += (skip("$") && !isStrict ? "$$" : "$").utf8
      }
      try checkSize(result.count)
    }
    return result + text[offset...]
  }

  private func checkSize(_ count: Int) throws(SourceError) {
    if count <= text.count + RepositoryLimits.substitutedBytes { return }
    throw SourceError("variables add more than \(RepositoryLimits.substitutedBytes) bytes")
  }

  private mutating func skip(_ word: String) -> Bool {
    guard text[offset...].starts(with: word.utf8) else { return false }
    offset += word.utf8.count
    return true
  }

  /// Reads what follows `${`.
  private mutating func readExpression(depth: Int) throws(SourceError) -> Bytes {
    let malformed = SourceError("it is no valid variable; write $${ for a literal ${")
    let start = offset - 2
    let wantsLength = skip("#")
    let name = ByteString(
      decoding: text[offset...].prefix { isLetterOrDigit($0) || $0 == UInt8(ascii: "_") })
    offset += name.utf8.count
    guard !name.isEmpty, depth <= RepositoryLimits.repositoryDepth else { throw malformed }

    let operation = Self.operators.first { skip($0) } ?? ""
    let isReplacement = operation.hasPrefix("/")
    var pattern = Bytes()
    if isReplacement {
      pattern = try readArgument(until: "/", unescapes: true, depth: depth)
      guard skip("/") else { throw malformed }
    }
    let argument =
      operation.isEmpty ? [] : try readArgument(until: "}", unescapes: isReplacement, depth: depth)
    guard skip("}") else { throw malformed }

    let hasDefault = Self.defaulting.contains(operation)
    switch lookUp(name) {
    case .literal: return Bytes(text[start..<offset])
    case .uncertain where hasDefault, .undefined where hasDefault, .known("") where hasDefault:
      return argument
    case .uncertain, .hidden, .undefined: return Bytes(marker(name).utf8)
    case .known(let value):
      if wantsLength { return Bytes("\(value.utf8.count)".utf8) }
      if isReplacement {
        return try replace(pattern, with: argument, in: Bytes(value.utf8), operation)
      }
      return Self.transform(value, operation, String(decoding: argument, as: UTF8.self))
    }
  }

  private mutating func readArgument(until end: Unicode.Scalar, unescapes: Bool, depth: Int)
    throws(SourceError) -> Bytes
  {
    var result = Bytes()
    while offset < text.count, text[offset] != UInt8(ascii: end) {
      if skip("${") {
        result += try readExpression(depth: depth + 1)
        try checkSize(result.count)
      } else if unescapes, skip("\\/") || skip("\\\\") || skip("$$") {
        result.append(text[offset - 1])
      } else {
        result.append(text[offset])
        offset += 1
      }
    }
    return result
  }

  /// Unlike a shell, Flux takes the pattern of a replacement literally.
  private func replace(_ old: Bytes, with new: Bytes, in value: Bytes, _ operation: String)
    throws(SourceError) -> Bytes
  {
    switch operation {
    case "/#": return value.starts(with: old) ? new + value.dropFirst(old.count) : value
    case "/%": return value.suffix(old.count) == old[...] ? value.dropLast(old.count) + new : value
    case "/": return value.replacing(old, with: new, maxReplacements: 1)
    default:
      try checkSize(value.ranges(of: old).count * new.count)
      return value.replacing(old, with: new)
    }
  }

  private static func transform(_ value: ByteString, _ operation: String, _ argument: String)
    -> Bytes
  {
    let bytes = Bytes(value.utf8)
    func matches(_ part: ArraySlice<UInt8>) -> Bool {
      unsafe fnmatch(argument, String(decoding: part, as: UTF8.self), 0) == 0
    }
    let lengths = 0...bytes.count
    switch operation {
    case "^^": return Bytes(value.uppercased().utf8)
    case ",,": return Bytes(value.lowercased().utf8)
    case "^": return Bytes(value.prefix(1).uppercased().utf8) + value.dropFirst().utf8
    case ",": return Bytes(value.prefix(1).lowercased().utf8) + value.dropFirst().utf8
    case "#": return Bytes(bytes.dropFirst(lengths.first { matches(bytes.prefix($0)) } ?? 0))
    case "##": return Bytes(bytes.dropFirst(lengths.last { matches(bytes.prefix($0)) } ?? 0))
    case "%": return bytes.dropLast(lengths.first { matches(bytes.suffix($0)) } ?? 0)
    case "%%": return bytes.dropLast(lengths.last { matches(bytes.suffix($0)) } ?? 0)
    case ":":
      let numbers = argument.split(separator: ":").map { Int($0) ?? -1 }
      guard let start = numbers.first, numbers.allSatisfy({ $0 >= 0 }) else { return bytes }
      return Bytes(bytes.dropFirst(start).prefix(numbers.count > 1 ? numbers[1] : bytes.count))
    default: return bytes
    }
  }
}
