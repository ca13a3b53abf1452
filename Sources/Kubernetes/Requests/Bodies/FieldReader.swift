public import APIMachinery
public import Documents
internal import Primitives

/// Turns what a client wrote into an object of its kind, and says what does not belong there in the words of Go's reader,
/// which clients compare and people know.
public struct FieldReader {
  /// A value that cannot be read at all.
  public struct Failure: Error {
    /// What is wrong, for a person.
    public var message: String
  }

  /// Whose words are used for values of a wrong type.
  public enum Wording {
    /// Those of the reader of JSON.
    case json
    /// Those of what makes objects of maps, as strategic patches do.
    case maps
  }

  public let wording: Wording
  /// Fields that the kind does not have, and those that occur twice.
  public private(set) var strictMessages: [String] = []
  /// The first value of a wrong type; the rest is read nevertheless, as another mistake may weigh more.
  private var firstMismatch: String?
  /// Whether 1.0 is no whole number. An API server reads objects of stored definitions without types at first, where it is one.
  private var rejectsFractions = true
  private var steps: [Step] = []

  private enum Step {
    /// What the schema says of a field is looked up when somebody complains: most objects are read without.
    case field(String, of: SchemaType)
    case other(String)
    case element(Int)
  }

  /// More complaints than anybody reads are not collected.
  private static let strictErrorsMax = 100

  public init(_ wording: Wording = .json) { self.wording = wording }

  /// The paths of all fields that occur before, in a document of which no more is known.
  public static func repeatedFields(in written: OrderedValue) -> [String] {
    var reader = FieldReader()
    reader.findRepeated(in: written)
    return reader.strictMessages
  }

  private mutating func findRepeated(in written: OrderedValue) {
    switch written {
    case .scalar: break
    case .array(let elements):
      for (index, element) in elements.enumerated() {
        steps.append(.element(index))
        findRepeated(in: element)
        steps.removeLast()
      }
    case .object(let members):
      let repeated = Self.repeated(members)
      for (position, member) in members.enumerated() {
        steps.append(.other(member.name))
        if repeated.contains(position) { reportStrict("duplicate") }
        findRepeated(in: member.value)
        steps.removeLast()
      }
    }
  }

  /// Reads a whole object.
  /// - Returns: the object without unknown fields.
  public mutating func read(
    _ written: OrderedValue, as type: SchemaType
  ) throws(Failure) -> Value {
    rejectsFractions = !type.isCustom
    let value = try readStructure(written, type)
    if let firstMismatch { throw Failure(message: firstMismatch) }
    return value
  }

  // MARK: Maps

  private mutating func readStructure(
    _ written: OrderedValue, _ type: SchemaType
  ) throws(Failure) -> Value {
    guard case .object(let members) = written else { return mismatch(written, .structure(type)) }
    // What a stored definition says of its fields is checked later: these objects have no types in Go.
    let isBuiltIn = !type.isCustom
    var result: [Value.Object.Member] = []
    result.reserveCapacity(members.count)
    let repeated = Self.repeated(members)
    for (position, member) in members.enumerated() {
      let isRepeated = repeated.contains(position)
      guard let fieldType = type.type(ofField: member.name) else {
        if type.keepsUnknownFields {
          if isRepeated { reportStrict("duplicate", .other(member.name)) }
          result.append(.init(member.name, member.value.value))
        } else {
          reportStrict("unknown", .other(member.name))
        }
        continue
      }
      steps.append(.field(member.name, of: type))
      if isRepeated { reportStrict("duplicate") }
      if case .scalar(.null) = member.value {
        if !isBuiltIn { result.append(.init(member.name, .null)) }
      } else {
        let value = try read(member.value, fieldType, isBuiltIn: isBuiltIn)
        result.append(.init(member.name, value))
      }
      steps.removeLast()
    }
    return .object(Value.Object(keepingLast: result))
  }

  private mutating func readMap(
    _ written: OrderedValue, _ element: FieldType, isBuiltIn: Bool
  ) throws(Failure) -> Value {
    guard case .object(let members) = written else {
      return isBuiltIn ? mismatch(written, .map(element)) : written.value
    }
    var result: [Value.Object.Member] = []
    result.reserveCapacity(members.count)
    let repeated = Self.repeated(members)
    for (position, member) in members.enumerated() {
      steps.append(.other(member.name))
      if repeated.contains(position) { reportStrict("duplicate") }
      result.append(
        .init(member.name, try readElement(member.value, element, isBuiltIn: isBuiltIn)))
      steps.removeLast()
    }
    return .object(Value.Object(keepingLast: result))
  }

  /// The places of members whose names occurred before. Most maps are so small that comparing is faster than hashing.
  private static func repeated(_ members: [OrderedValue.Member]) -> Set<Int> {
    if members.count <= 16 {
      var duplicates: Set<Int> = []
      for later in members.indices.dropFirst() {
        for earlier in 0..<later where isSame(members[earlier].name, members[later].name) {
          duplicates.insert(later)
        }
      }
      return duplicates
    }
    var names = Set<[UInt8]>(minimumCapacity: members.count)
    return Set(
      members.indices.filter { !names.insert(Array(members[$0].name.utf8)).inserted })
  }

  /// A null in a list or a map is the zero value of its type.
  private mutating func readElement(
    _ written: OrderedValue, _ type: FieldType, isBuiltIn: Bool
  ) throws(Failure) -> Value {
    if case .scalar(.null) = written { return isBuiltIn ? type.zero ?? .null : .null }
    return try read(written, type, isBuiltIn: isBuiltIn)
  }

  // MARK: Values

  private mutating func read(
    _ written: OrderedValue, _ type: FieldType, isBuiltIn: Bool
  ) throws(Failure) -> Value {
    switch (type, written) {
    case (.any, _): return written.value
    case (.structure(let type), .object): return try readStructure(written, type)
    case (.structure(let inner), _):
      return isBuiltIn || !inner.isCustom ? mismatch(written, type) : written.value
    case (.map(let element), _): return try readMap(written, element, isBuiltIn: isBuiltIn)
    case (.list(let element), .array(let elements)):
      var result: [Value] = []
      result.reserveCapacity(elements.count)
      for (index, value) in elements.enumerated() {
        steps.append(.element(index))
        result.append(try readElement(value, element, isBuiltIn: isBuiltIn))
        steps.removeLast()
      }
      return .array(result)
    case (.either(let first, let second), _):
      if case .object = written { return try read(written, first, isBuiltIn: isBuiltIn) }
      return try read(written, second, isBuiltIn: isBuiltIn)
    default: return isBuiltIn ? try readScalar(written, type) : written.value
    }
  }

  private mutating func readScalar(
    _ written: OrderedValue, _ type: FieldType
  ) throws(Failure) -> Value {
    let value: Value
    if case .scalar(let scalar) = written {
      value = rejectsFractions ? scalar : written.value
    } else {
      value = .emptyObject
    }
    switch (type, value) {
    case (.string, .string), (.boolean, .bool), (.int64, .integer), (.intOrString, .string):
      return value
    case (.double, .integer), (.double, .number), (.quantity, .integer), (.quantity, .number):
      return written.value
    case (.int32, .integer(let number)) where Int32(exactly: number) != nil: return value
    case (.bytes, .string(let text)):
      if firstMismatch == nil, let fault = Base64.firstInvalidOffset(in: text) {
        firstMismatch = "illegal base64 data at input byte \(fault)"
      }
      return value
    case (.time, .string(let text)), (.microTime, .string(let text)):
      if let errorMessage = TimeErrorMessage.text(text, hasMicroseconds: type == .microTime) {
        throw Failure(message: errorMessage)
      }
      return value
    case (.time, _), (.microTime, _):
      throw Failure(
        message: "json: cannot unmarshal \(Self.name(of: written)) into Go value of type string")
    case (.intOrString, .integer(let number)) where Int32(exactly: number) != nil: return value
    case (.intOrString, _):
      throw Failure(
        message: "json: cannot unmarshal \(Self.name(of: written, isNumeric: true)) into Go value "
          + "of type int32")
    case (.quantity, .string(let text)):
      if let errorMessage = Self.errorMessage(quantity: text) {
        throw Failure(message: errorMessage)
      }
      return value
    case (.quantity, _): throw Failure(message: Self.quantityForm)
    default: return mismatch(written, type)
    }
  }

  private static let quantityForm =
    "quantities must match the regular expression "
    + "'^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"

  private static func errorMessage(quantity text: String) -> String? {
    if Quantity(text) != nil { return nil }
    var rest = Bytes(text.utf8)[...]
    if rest.first == UInt8(ascii: "+") || rest.first == UInt8(ascii: "-") {
      rest = rest.dropFirst()
    }
    let digits = rest.prefix { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
    rest = rest.dropFirst(digits.count)
    rest = rest.drop { Bytes("eEinumkKMGTP".utf8).contains($0) }
    if rest.first == UInt8(ascii: "+") || rest.first == UInt8(ascii: "-") {
      rest = rest.dropFirst()
    }
    rest = rest.drop { (0x30...0x39).contains($0) }
    return digits.isEmpty || !rest.isEmpty ? quantityForm : "unable to parse quantity's suffix"
  }

  // MARK: Complaints

  /// Notes a value of another type than its field's; its own stands for it until the error is told.
  private mutating func mismatch(_ written: OrderedValue, _ type: FieldType) -> Value {
    if firstMismatch == nil, wording == .maps {
      firstMismatch = Self.conversionFailure(written, type)
    } else if firstMismatch == nil {
      let isNumeric = [.int32, .int64].contains(type)
      let name = GoTypeName.text(of: type, in: currentField?.field, of: currentField?.owner)
      firstMismatch =
        "json: cannot unmarshal \(Self.name(of: written, isNumeric: isNumeric)) into Go "
        + (goPath.map { "struct field \($0)" } ?? "value") + " of type \(name)"
    }
    return .null
  }

  /// The field that is being read, or whose list or map is.
  private var currentField: (field: SchemaField, owner: SchemaType)? {
    for step in steps.reversed() {
      if case .field(let name, let owner) = step {
        return owner.field(named: name).map { ($0, owner) }
      }
    }
    return nil
  }

  /// Go names the structure that has the field, then all fields on the way there.
  private var goPath: String? {
    guard let owner = currentField?.owner else { return nil }
    var names: [String] = []
    for step in steps {
      guard case .field(let name, let type) = step else { continue }
      // In objects of stored definitions only parts have types, and each is read by itself.
      if type.isCustom {
        names = []
        continue
      }
      if type.field(named: name)?.isInInnerStructure == true {
        names += GoTypeName.innerStructures(of: type)
      }
      names.append(name)
    }
    return ([owner.shortName] + names).joined(separator: ".")
  }

  private static func conversionFailure(_ written: OrderedValue, _ type: FieldType) -> String {
    let found =
      switch written {
      case .array: "slice"
      case .object: "map"
      case .scalar(let value): GoText.type(of: value)
      }
    switch type {
    case .structure: return "cannot restore struct from: \(found)"
    case .list, .bytes: return "cannot restore slice from \(found)"
    case .map: return "cannot restore map from \(found)"
    default:
      let name = GoTypeName.text(of: type, in: nil, of: nil)
      return ["int64", "float64"].contains(found) && type != .boolean
        ? "cannot convert \(found) to \(name)" : "unrecognized type: \(name)"
    }
  }

  /// What Go's reader of JSON calls a value.
  /// - Parameter isNumeric: whether a number was wanted: then it says which one it has found.
  static func name(of written: OrderedValue, isNumeric: Bool = false) -> String {
    switch written {
    case .array: return "array"
    case .object: return "object"
    case .scalar(let value):
      let name = GoText.jsonKind(of: value)
      guard isNumeric, name == "number" else { return name }
      // Only a fraction or an exponent can be wrong about a whole number that is not too large.
      let isWhole = value.integerValue == nil && written.value.integerValue != nil
      return "number \(value.jsonText)\(isWhole ? ".0" : "")"
    }
  }

  private mutating func reportStrict(_ what: String, _ last: Step? = nil) {
    guard strictMessages.count < Self.strictErrorsMax else { return }
    var path = ""
    for step in steps + (last.map { [$0] } ?? []) {
      switch step {
      case .field(let name, _), .other(let name): path += path.isEmpty ? name : ".\(name)"
      case .element(let index): path += "[\(index)]"
      }
    }
    strictMessages.append("\(what) field \"\(path)\"")
  }
}
