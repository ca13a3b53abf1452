public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The original bytes of an object's `RawExtension` fields, which decoding to a `Value` loses.
///
/// Clients compare these bytes: the DaemonSet controller creates a new ControllerRevision unless `data` is exactly what it sent.
public struct RawExtensions: Sendable {
  /// The original JSON, by the canonical JSON of its value. Nil for kinds without such fields.
  private var originals: [Bytes: Bytes]?

  public init() {}

  /// Creates the content of untyped fields whose values are indexes in `json`.
  package init(indexing json: [Bytes]) {
    originals = Dictionary(
      uniqueKeysWithValues: json.enumerated().map { (Bytes(String($0).utf8), $1) })
  }

  /// Returns whether objects of a type can have raw extensions. Cost: O(1).
  public static func occur(in type: ResourceType) -> Bool {
    type.builtInIndex.map { kinds[$0] } ?? false
  }

  /// The results of `occur`, by `builtInIndex`.
  private static let kinds: [Bool] = {
    var visited: [Int?: Bool] = [:]
    func occur(in type: FieldType) -> Bool {
      switch type {
      case .any: return true
      case .list(let element), .map(let element): return occur(in: element)
      case .structure(let structure):
        if let known = visited[structure.builtInIndex] { return known }
        visited[structure.builtInIndex] = false
        let found = structure.fields.contains { $0.name != "metadata" && occur(in: $0.type) }
        visited[structure.builtInIndex] = found
        return found
      default: return false
      }
    }
    var kinds = [Bool](repeating: false, count: ResourceType.builtInKinds.count)
    for type in ResourceTable.kubernetes.types where type.isStoredAsProtobuf {
      guard let index = type.builtInIndex, let schema = type.storageSchema else { continue }
      kinds[index] = occur(in: .structure(schema))
    }
    return kinds
  }()

  /// Adds the raw extensions of an object in protobuf or JSON. For equal values, the bytes that were added first are kept.
  /// - Parameter schema: the object's schema, which is only needed for JSON.
  public mutating func add(from bytes: Bytes, _ schema: SchemaType?) {
    var ranges: [Range<Int>] = []
    if bytes.starts(with: StorageEnvelope.prefix) {
      guard let envelope = try? StorageEnvelope(bytes),
        let type = Schema.kubernetes.type(envelope.kind)
      else { return }
      var decoder = MessageDecoder(bytes)
      _ = try? decoder.object(type, in: envelope.content)
      ranges = decoder.rawExtensions
    } else if let schema {
      var scanner = JSONScanner(bytes, in: bytes.indices)
      _ = Self.scan(&scanner, .structure(schema), bytes, &ranges)
    }
    var originals = originals ?? [:]
    for range in ranges {
      let original = Bytes(bytes[range])
      guard let canonical = try? Value(json: original).json, originals[canonical] == nil else {
        continue
      }
      originals[canonical] = original
    }
    self.originals = originals
  }

  private static func scan(
    _ scanner: inout JSONScanner, _ type: FieldType?, _ bytes: Bytes, _ ranges: inout [Range<Int>]
  ) -> Bool {
    if scanner.isAtEnd() { return false }
    let start = scanner.offset
    switch (type, bytes[start]) {
    case (.structure(let structure)?, UInt8(ascii: "{")):
      return scanner.skipMembers { scanner, name in
        let field = structure.type(ofField: ByteString(decoding: bytes[name]))
        return scan(&scanner, field, bytes, &ranges)
      }
    case (.list(let element)?, UInt8(ascii: "[")):
      return scanner.skipElements { scan(&$0, element, bytes, &ranges) }
    default:
      guard scanner.skipValue() else { return false }
      if type == .any { ranges.append(start..<scanner.offset) }
      return true
    }
  }

  /// Returns the bytes to store for an untyped field. A new value of a raw extension is escaped as Go's encoder does.
  func json(of value: Value) -> Bytes {
    guard let originals else { return value.json }
    return originals[value.json] ?? value.goJSON
  }
}
