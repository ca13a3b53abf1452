internal import KeelsonPrimitives

/// One overload of a CEL function.
struct Function: Sendable {
  typealias Body = @Sendable ([ExpressionValue], inout Frame) throws -> ExpressionValue

  /// The function's name, with a leading dot for a method.
  let name: ByteString
  /// The parameter types, starting with the receiver for a method.
  let parameters: [ExpressionType]
  let result: ExpressionType
  /// The number of type parameters in the signature.
  let typeParameters: Int
  /// Whether the types of the arguments are checked before `body` runs.
  private let isGuarded: Bool
  let body: Body

  /// Declares an overload with a signature such as `size(string) -> int`, or `(string).size() -> int` for a method.
  /// Single capital letters are type parameters.
  init(_ signature: ByteString, isGuarded: Bool = true, _ body: @escaping Body) {
    var reader = SignatureReader(signature)
    (name, parameters, result) = reader.read()
    typeParameters = reader.typeParameters.count
    self.isGuarded = isGuarded
    self.body = body
  }

  /// Returns whether the runtime types of the arguments match this overload.
  func accepts(_ arguments: [ExpressionValue]) -> Bool {
    guard arguments.count == parameters.count else { return false }
    return !isGuarded || arguments.indices.allSatisfy { parameters[$0].accepts(arguments[$0]) }
  }

  static let all: [ByteString: [Function]] = {
    let libraries: [[Function]] = [
      ConversionFunctions.all, StringFunctions.all, TimeFunctions.all, OptionalFunctions.all,
      ListFunctions.all, SetFunctions.all, MathFunctions.all, PatternFunctions.all,
      AddressFunctions.all, URLFunctions.all, QuantityFunctions.all, VersionFunctions.all,
      FormatFunctions.all, PatchFunctions.all, AuthorizerFunctions.all,
    ]
    return Dictionary(grouping: libraries.flatMap { $0 }, by: \.name)
  }()

  /// The overloads of the operators, for type checking only, by their CEL names such as `_+_`.
  static let operators: [ByteString: [Function]] = {
    let functions = OperatorSignatures.all.map { signature in
      Function(signature) { _, _ in throw EvaluationError.noOverload }
    }
    return Dictionary(grouping: functions, by: \.name)
  }()
}

/// Parses the signatures passed to `Function.init`. A malformed signature is a programming error, and traps.
private struct SignatureReader {
  private var rest: ByteSubstring
  private(set) var typeParameters: [ByteString] = []

  init(_ signature: ByteString) { rest = ByteSubstring(signature) }

  mutating func read() -> (ByteString, [ExpressionType], ExpressionType) {
    var parameters: [ExpressionType] = []
    var name = ""
    if take("(") {
      parameters.append(type())
      invariant(take(")."), "a receiver does not end: \(rest)")
      name = "."
    }
    name += word()
    invariant(take("("), "no parameters: \(rest)")
    while !take(")") {
      parameters.append(type())
      _ = take(", ")
    }
    invariant(take(" -> "), "no result: \(rest)")
    return (name, parameters, type())
  }

  private mutating func take(_ text: ByteString) -> Bool {
    guard rest.hasPrefix(text) else { return false }
    rest = rest.dropFirst(text.count)
    return true
  }

  private mutating func word() -> ByteString {
    let word = rest.prefix { $0 != "(" && $0 != ")" && $0 != "," && $0 != " " }
    rest = rest.dropFirst(word.count)
    return ByteString(word)
  }

  private static let simple: [ByteString: ExpressionType] = [
    "dyn": .dyn, "null": .null, "bool": .bool, "int": .int, "uint": .uint, "double": .double,
    "string": .string, "bytes": .bytes, "timestamp": .timestamp, "duration": .duration,
    "type": .type,
  ]

  private mutating func type() -> ExpressionType {
    let name = word()
    if let type = Self.simple[name] { return type }
    switch name {
    case "list":
      return .list(argument())
    case "optional":
      return .optional(argument())
    case "map":
      invariant(take("("), "a map without types")
      let key = type()
      invariant(take(", "), "a map without a value's type")
      let value = type()
      invariant(take(")"), "a map's types do not end")
      return .map(key, value)
    case _ where name.count == 1:
      if let position = typeParameters.firstIndex(of: name) { return .parameter(-position - 1) }
      typeParameters.append(name)
      return .parameter(-typeParameters.count)
    default: return .extended(name)
    }
  }

  private mutating func argument() -> ExpressionType {
    invariant(take("("), "a type without its own")
    let type = type()
    invariant(take(")"), "a type does not end")
    return type
  }
}

extension [ExpressionValue] {
  func string(_ index: Int) throws -> ByteString {
    if case .string(let text) = self[index] { return text }
    throw EvaluationError.noOverload
  }

  /// Returns a string argument, and charges for reading it once.
  func string(_ index: Int, _ frame: inout Frame) throws -> ByteString {
    let text = try string(index)
    try frame.traverse(text.utf8.count)
    return text
  }

  func int(_ index: Int) throws -> Int64 {
    if case .int(let number) = self[index] { return number }
    throw EvaluationError.noOverload
  }

  func double(_ index: Int) throws -> Double {
    if case .double(let number) = self[index] { return number }
    throw EvaluationError.noOverload
  }

  func list(_ index: Int) throws -> ListValue {
    if case .list(let list) = self[index] { return list }
    throw EvaluationError.noOverload
  }

  func extended(_ index: Int) throws -> ExtendedValue {
    if case .extended(let value) = self[index] { return value }
    throw EvaluationError.noOverload
  }
}
