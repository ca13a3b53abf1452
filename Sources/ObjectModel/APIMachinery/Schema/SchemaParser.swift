internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Parses the text of `KubernetesSchema`, whose format docs/adr/0006-schema.md describes.
///
/// The text is compiled into the program, so a syntax error is fatal. It is a class, because unoptimised
/// builds would copy a struct for every byte.
final class SchemaParser {
  private(set) var release = ""
  private(set) var types: [SchemaFields] = []
  private(set) var resources: [ResourceLine] = []

  private let bytes: Bytes
  private var offset = 0
  /// The line range and the package index of each type, by type index.
  private var lines: [(range: Range<Int>, package: Int)] = []
  private var packages: [(name: ByteString, version: ByteString, types: [ByteString: Int])] = []

  init(_ text: ByteString) { bytes = Bytes(text.utf8) }

  func read() {
    index()
    types.reserveCapacity(lines.count)
    for line in lines { types.append(type(line.range, package: line.package)) }
  }

  /// Splits the text into lines and assigns each type its index, so that types can refer to later ones.
  private func index() {
    var start = 0
    while start < bytes.count {
      var end = start
      while end < bytes.count, bytes[end] != UInt8(ascii: "\n") { end += 1 }
      offset = start
      let first = word(in: end)
      switch first {
      case "schema":
        invariant(word(in: end) == "1", "the schema's text is of another format")
        invariant(word(in: end) == "kubernetes", "the schema's text is not Kubernetes'")
        release = word(in: end)
      case "package": packages.append((word(in: end), word(in: end), [:]))
      case "resource": resources.append(resource(until: end))
      default:
        let name = first.prefix { $0 != "!" && $0 != "-" }
        packages[packages.count - 1].types[ByteString(name)] = lines.count
        lines.append((start..<end, packages.count - 1))
      }
      start = end + 1
    }
  }

  /// Consumes the next word and the space after it. Returns an empty string at the end of the line.
  private func word(in end: Int) -> ByteString {
    let start = offset
    while offset < end, bytes[offset] != UInt8(ascii: " ") { offset += 1 }
    defer { offset += 1 }
    return text(start..<offset)
  }

  private func text(_ range: Range<Int>) -> ByteString {
    range.isEmpty ? "" : ByteString(decoding: bytes[range])
  }

  private func resource(until end: Int) -> ResourceLine {
    var words: [ByteString] = []
    for _ in 0..<13 {
      let next = word(in: end)
      words.append(next == "-" ? "" : next)
    }
    func list(_ word: ByteString) -> [ByteString] {
      word.split(separator: ",").map(ByteString.init)
    }
    let columns = offset < end ? text(offset..<end).split(separator: "|").map(Self.column) : []
    return ResourceLine(
      group: words[0], version: words[1], kind: words[2], plural: words[3], singular: words[4],
      isNamespaced: words[5] == "namespaced", storagePath: words[6], storedAs: words[7],
      isStoredAsProtobuf: words[8] == "protobuf", shortNames: list(words[9]),
      subresources: list(words[10]), categories: list(words[11]), verbs: list(words[12]),
      columns: columns)
  }

  /// Parses `Name:type@priority`, where the type and the priority are optional.
  private static func column(_ text: ByteSubstring) -> ResourceColumn {
    let parts = text.split(separator: "@")
    let names = parts[0].split(separator: ":")
    let type: ResourceColumn.Kind =
      switch names.count > 1 ? names[1] : "" {
      case "i": .integer
      case "b": .boolean
      case "d": .date
      default: .string
      }
    return ResourceColumn(
      name: ByteString(names[0]), kind: type,
      format: names.count > 1 && names[1] == "n" ? "name" : "",
      priority: parts.count > 1 ? Int(parts[1]) ?? 0 : 0)
  }

  private func type(_ range: Range<Int>, package: Int) -> SchemaFields {
    offset = range.lowerBound
    let first = word(in: range.upperBound)
    let isKind = first.contains("!")
    let name = ByteString(first.prefix { $0 != "!" && $0 != "-" })
    var written: [SchemaField] =
      isKind ? [.init("kind", .string), .init("apiVersion", .string)] : []
    while offset < range.upperBound { written.append(field(package, range.upperBound)) }
    let names = written.map { $0.name }
    let order = names.indices.sorted { names[$0] < names[$1] }
    var writtenOrder = [Int](repeating: 0, count: order.count)
    for (offset, index) in order.enumerated() { writtenOrder[index] = offset }
    return SchemaFields(
      name: packages[package].name + "." + name, fields: order.map { written[$0] },
      writtenOrder: writtenOrder,
      kind: isKind ? GroupVersionKind(apiVersion: packages[package].version, kind: name) : nil,
      hasMessage: !first.contains("-"))
  }

  private var next: UInt8 { bytes[offset] }

  private func isAtMark(_ end: Int) -> Bool {
    offset >= end || " !*@%+#|".utf8.contains(next)
  }

  private func field(_ package: Int, _ end: Int) -> SchemaField {
    let start = offset
    while next != UInt8(ascii: "=") && next != UInt8(ascii: ":") { offset += 1 }
    let name = text(start..<offset)
    let wire = next == UInt8(ascii: "=") ? wireField() : nil
    offset += 1
    var field = SchemaField(name, fieldType(package))
    field.wire = wire
    while offset < end, next != UInt8(ascii: " ") { attribute(of: &field, end) }
    offset += 1
    return field
  }

  /// Parses `=NUMBER/NUMBER^`, up to the colon.
  private func wireField() -> WireField {
    var wire = WireField(path: [])
    while next != UInt8(ascii: ":") {
      switch next {
      case UInt8(ascii: "="), UInt8(ascii: "/"): wire.path.append(0)
      case UInt8(ascii: "^"): wire.isWrapped = true
      default:
        let last = wire.path.count - 1
        wire.path[last] = wire.path[last] * 10 + UInt32(next - UInt8(ascii: "0"))
      }
      offset += 1
    }
    return wire
  }

  private func fieldType(_ package: Int) -> FieldType {
    let code = next
    if (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(code) {
      return .structure(reference(package))
    }
    if (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(code) {
      var number = 0
      while next != UInt8(ascii: ".") {
        number = number * 10 + Int(next - UInt8(ascii: "0"))
        offset += 1
      }
      offset += 1
      return .structure(reference(number))
    }
    offset += 1
    switch code {
    case UInt8(ascii: "s"): return .string
    case UInt8(ascii: "y"): return .bytes
    case UInt8(ascii: "b"): return .boolean
    case UInt8(ascii: "i"): return .int32
    case UInt8(ascii: "l"): return .int64
    case UInt8(ascii: "d"): return .double
    case UInt8(ascii: "x"): return .intOrString
    case UInt8(ascii: "q"): return .quantity
    case UInt8(ascii: "t"): return .time
    case UInt8(ascii: "u"): return .microTime
    case UInt8(ascii: "*"): return .any
    case UInt8(ascii: "["): return .list(fieldType(package))
    case UInt8(ascii: "{"): return .map(fieldType(package))
    case UInt8(ascii: "/"):
      let first = fieldType(package)
      offset += 1
      return .either(first, fieldType(package))
    default: fatalError("the schema's text has an unknown type at byte \(offset - 1)")
    }
  }

  private func reference(_ package: Int) -> SchemaType {
    let start = offset
    while offset < bytes.count, isNameByte(next) { offset += 1 }
    let name = text(start..<offset)
    guard let type = packages[package].types[name] else {
      fatalError("the schema's text has no type \(name) in \(packages[package].name)")
    }
    return SchemaType(kubernetes: type)
  }

  private func isNameByte(_ byte: UInt8) -> Bool {
    (0x30...0x39).contains(byte) || (0x41...0x5a).contains(byte) || (0x61...0x7a).contains(byte)
  }

  private func attribute(of field: inout SchemaField, _ end: Int) {
    let mark = next
    offset += 1
    let start = offset
    if mark == UInt8(ascii: "|") {
      while offset < end, next != UInt8(ascii: " ") { offset += 1 }
      field.enumeration = text(start..<offset).split(
        separator: "|", omittingEmptySubsequences: false
      ).map(ByteString.init)
      return
    }
    if mark == UInt8(ascii: "#") {
      while offset < end, next != UInt8(ascii: " "), next != UInt8(ascii: "|") { offset += 1 }
      field.defaultValue = defaultValue(start..<offset)
      return
    }
    while !isAtMark(end) { offset += 1 }
    let word = text(start..<offset)
    switch mark {
    case UInt8(ascii: "!"): field.isRequired = true
    case UInt8(ascii: "*"): field.keepsZero = true
    case UInt8(ascii: "%"):
      field.isAtomicMap = word == "a"
      field.isGranularMap = word == "g"
    case UInt8(ascii: "@"):
      field.listType =
        switch word.utf8.first {
        case UInt8(ascii: "a"): .atomic
        case UInt8(ascii: "s"): .set
        default: .map(keys: word.dropFirst().split(separator: ",").map(ByteString.init))
        }
    case UInt8(ascii: "+"):
      let code = word.utf8.first
      let key = ByteString(word.dropFirst())
      field.patchStrategy = PatchStrategy(
        merges: code == UInt8(ascii: "m") || code == UInt8(ascii: "k"),
        retainsKeys: code == UInt8(ascii: "k") || code == UInt8(ascii: "r"),
        mergeKey: key.isEmpty ? nil : key)
    default: fatalError("the schema's text has an unknown mark at byte \(start - 1)")
    }
  }

  private func defaultValue(_ range: Range<Int>) -> Value {
    switch bytes[range] {
    case [UInt8(ascii: "{"), UInt8(ascii: "}")]: return .emptyObject
    case [UInt8(ascii: "\""), UInt8(ascii: "\"")]: return .string("")
    default:
      guard let value = try? Value(json: Bytes(bytes[range])) else {
        fatalError("the schema's text has a default that is no JSON: \(text(range))")
      }
      return value
    }
  }
}
