public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization

/// Decodes a parsed request body against its kind's schema. Errors use the wording of Go's decoders, because clients
/// match on it.
public struct FieldReader {
  /// A value that cannot be decoded.
  public struct Failure: Error {
    public var message: ByteString
  }

  /// The Go decoder whose messages are used for type mismatches.
  public enum Wording {
    /// `encoding/json`.
    case json
    /// apimachinery's unstructured converter, which strategic merge patches use.
    case maps
  }

  public let wording: Wording
  /// The strict decoding errors: unknown and duplicate fields.
  public private(set) var strictMessages: [ByteString] = []
  private var unknownPaths: [ByteString] = []
  /// The first type mismatch. Decoding continues after it, because other errors take precedence.
  private var firstMismatch: ByteString?
  private var steps: [Step] = []

  private enum Step {
    /// The field's schema is looked up only to format an error, which most objects do not have.
    case field(ByteString, of: SchemaType)
    case other(ByteString)
    case element(Int)
  }

  private static let strictErrorsMax = 100

  public init(_ wording: Wording = .json) { self.wording = wording }

  /// Returns an error message for each duplicate field in a document without a schema.
  public static func repeatedFields(in written: OrderedValue) -> [ByteString] {
    var reader = FieldReader()
    reader.findRepeated(in: written)
    return reader.strictMessages
  }

  private mutating func findRepeated(in written: OrderedValue) {
    guard WorkBudget.spend(steps: 10) else { return }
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

  /// Decodes a whole object, and drops its unknown fields.
  public mutating func read(
    _ written: OrderedValue, as type: SchemaType
  ) throws(Failure) -> Value {
    if type.isCustom, let schema = type.structural {
      findRepeated(in: written)
      return try read(custom: written.value, schema)
    }
    let value = try readStructure(written, type)
    if let firstMismatch { throw Failure(message: firstMismatch) }
    return value
  }

  /// Decodes an object without duplicate fields, such as a patched one. It is usually well-formed.
  package mutating func read(parsed object: Value, as type: SchemaType) throws(Failure) -> Value {
    if type.isCustom, let schema = type.structural { return try read(custom: object, schema) }
    if let plain = object.read(fastPath: type) { return plain }
    return try read(OrderedValue(object), as: type)
  }

  // MARK: Custom resources

  /// Decodes a custom resource. Only metadata has a Go type; the other fields are validated against the CRD later.
  private mutating func read(
    custom object: Value, _ schema: StructuralSchema
  ) throws(Failure) -> Value {
    var object = object
    guard object.object != nil else {
      let found = Self.name(of: OrderedValue(object))
      throw Failure(
        message: "json: cannot unmarshal \(found) into Go value of type map[string]interface {}")
    }
    var unknown: [ByteString] = []
    let metadata = try Self.metadata(of: object, at: "", unknown: &unknown)
    reportUnknown(&unknown)
    object = schema.pruned(object.with("metadata", nil)) { path in
      guard unknown.count < Self.strictErrorsMax, !WorkBudget.isExceeded else { return }
      let text = path.text
      if WorkBudget.spend(bytes: text.utf8.count) { unknown.append(text) }
    }
    reportUnknown(&unknown)
    var failure: ByteString?
    object = schema.mapEmbeddedResources(in: object) { resource, path in
      func fail(_ name: ByteString, _ message: ByteString) {
        let value = (resource[name] ?? .null).causeText
        failure = failure ?? "\(path.text).\(name): Invalid value: \(value): \(message)"
      }
      for name in ["apiVersion", "kind"]
      where resource[name] != nil && resource[name]?.string == nil {
        fail(name, "must be a string")
      }
      do throws(Failure) {
        return resource.with(
          "metadata", try Self.metadata(of: resource, at: path.text + ".", unknown: &unknown))
      } catch {
        fail("metadata", error.message)
        return resource
      }
    }
    if let failure { throw Failure(message: failure) }
    reportUnknown(&unknown)
    return object.with("metadata", metadata)
  }

  /// Decodes a resource's metadata, if it has any, and appends the paths of its unknown fields to `unknown`.
  private static func metadata(
    of resource: Value, at prefix: @autoclosure () -> ByteString, unknown: inout [ByteString]
  ) throws(Failure) -> Value? {
    guard let metadata = resource["metadata"] else { return nil }
    if metadata.isNull { return .emptyObject }
    if let plain = metadata.read(fastPath: EmbeddedResources.metadataType) { return plain }
    var reader = FieldReader()
    let value = try reader.read(OrderedValue(metadata), as: EmbeddedResources.metadataType)
    for path in reader.unknownPaths where !WorkBudget.isExceeded {
      let text = "\(prefix())metadata.\(path)"
      if WorkBudget.spend(bytes: text.utf8.count) { unknown.append(text) }
    }
    return value
  }

  /// Reports and clears the paths of unknown fields.
  private mutating func reportUnknown(_ paths: inout [ByteString]) {
    for path in paths.sorted() {
      reportStrict("unknown", .other(path))
    }
    paths = []
  }

  // MARK: Maps

  private mutating func readStructure(
    _ written: OrderedValue, _ type: SchemaType
  ) throws(Failure) -> Value {
    guard case .object(let members) = written else { return mismatch(written, .structure(type)) }
    var result: [Value.Object.Member] = []
    result.reserveCapacity(members.count)
    let repeated = Self.repeated(members)
    for (position, member) in members.enumerated() {
      let isRepeated = repeated.contains(position)
      guard let fieldType = type.type(ofField: member.name) else {
        reportStrict("unknown", .other(member.name))
        continue
      }
      steps.append(.field(member.name, of: type))
      if isRepeated { reportStrict("duplicate") }
      if case .scalar(.null) = member.value {
        // Null is equivalent to an absent field.
      } else {
        result.append(.init(member.name, try read(member.value, fieldType)))
      }
      steps.removeLast()
    }
    return .object(Value.Object(keepingLast: result))
  }

  private mutating func readMap(
    _ written: OrderedValue, _ element: FieldType
  ) throws(Failure) -> Value {
    guard case .object(let members) = written else { return mismatch(written, .map(element)) }
    var result: [Value.Object.Member] = []
    result.reserveCapacity(members.count)
    let repeated = Self.repeated(members)
    for (position, member) in members.enumerated() {
      steps.append(.other(member.name))
      if repeated.contains(position) { reportStrict("duplicate") }
      result.append(
        .init(member.name, try readElement(member.value, element)))
      steps.removeLast()
    }
    return .object(Value.Object(keepingLast: result))
  }

  /// Returns the indices of members that repeat an earlier name. For small maps, comparing is faster than hashing.
  private static func repeated(_ members: [OrderedValue.Member]) -> Set<Int> {
    if members.count <= 16 {
      var duplicates: Set<Int> = []
      for later in members.indices.dropFirst() {
        for earlier in 0..<later where members[earlier].name == members[later].name {
          duplicates.insert(later)
        }
      }
      return duplicates
    }
    var names = Set<[UInt8]>(minimumCapacity: members.count)
    return Set(
      members.indices.filter { !names.insert(Array(members[$0].name.utf8)).inserted })
  }

  /// Decodes an element of a list or a map. Null becomes the zero value.
  private mutating func readElement(
    _ written: OrderedValue, _ type: FieldType
  ) throws(Failure) -> Value {
    if case .scalar(.null) = written { return type.zero ?? .null }
    return try read(written, type)
  }

  // MARK: Values

  private mutating func read(
    _ written: OrderedValue, _ type: FieldType
  ) throws(Failure) -> Value {
    guard WorkBudget.spend(steps: 20) else { throw Failure(message: "too many values") }
    switch (type, written) {
    case (.any, _): return written.value
    case (.structure(let type), _): return try readStructure(written, type)
    case (.map(let element), _): return try readMap(written, element)
    case (.list(let element), .array(let elements)):
      var result: [Value] = []
      result.reserveCapacity(elements.count)
      for (index, value) in elements.enumerated() {
        steps.append(.element(index))
        result.append(try readElement(value, element))
        steps.removeLast()
      }
      return .array(result)
    case (.either(let first, let second), _):
      if case .object = written { return try read(written, first) }
      return try read(written, second)
    default: return try readScalar(written, type)
    }
  }

  private mutating func readScalar(
    _ written: OrderedValue, _ type: FieldType
  ) throws(Failure) -> Value {
    let value: Value = if case .scalar(let scalar) = written { scalar } else { .emptyObject }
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

  private static func errorMessage(quantity text: ByteString) -> ByteString? {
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

  // MARK: Errors

  /// Records a type mismatch, and returns null as a placeholder until the error is thrown.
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

  /// The innermost schema field on the current path.
  private var currentField: (field: SchemaField, owner: SchemaType)? {
    for step in steps.reversed() {
      if case .field(let name, let owner) = step {
        return owner.field(named: name).map { ($0, owner) }
      }
    }
    return nil
  }

  /// The field's name in Go's errors: the owning struct, followed by the path from the root.
  private var goPath: ByteString? {
    guard let owner = currentField?.owner else { return nil }
    var names: [ByteString] = []
    for step in steps {
      guard case .field(let name, let type) = step else { continue }
      if type.field(named: name)?.isInInnerStructure == true {
        names += GoTypeName.innerStructures(of: type)
      }
      names.append(name)
    }
    return ([owner.shortName] + names).joined(separator: ".")
  }

  private static func conversionFailure(_ written: OrderedValue, _ type: FieldType) -> ByteString {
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

  /// Returns the name that `encoding/json` gives to a value in errors.
  /// - Parameter isNumeric: whether a number was expected. The name then includes the number.
  static func name(of written: OrderedValue, isNumeric: Bool = false) -> ByteString {
    switch written {
    case .array: return "array"
    case .object: return "object"
    case .scalar(let value):
      let name = GoText.jsonKind(of: value)
      guard isNumeric, name == "number" else { return name }
      // An integral value that was written with a fraction or an exponent is shown with `.0`.
      let isWhole = value.integerValue == nil && written.value.integerValue != nil
      return "number \(value.jsonText)\(isWhole ? ".0" : "")"
    }
  }

  private mutating func reportStrict(_ what: ByteString, _ last: Step? = nil) {
    guard strictMessages.count < Self.strictErrorsMax, !WorkBudget.isExceeded else { return }
    var path = ""
    for step in steps + (last.map { [$0] } ?? []) {
      switch step {
      case .field(let name, _), .other(let name): path += path.isEmpty ? name : ".\(name)"
      case .element(let index): path += "[\(index)]"
      }
    }
    WorkBudget.charge(bytes: path.utf8.count)
    if what == "unknown" { unknownPaths.append(path) }
    strictMessages.append("\(what) field \"\(path)\"")
  }
}
