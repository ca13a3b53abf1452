public import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonSerialization
public import KeelsonStoredObjects

/// Sorts objects by a field like kubectl's `--sort-by`: numbers and quantities by value, and other strings by their
/// bytes. Objects without the field come first.
public struct ObjectOrder: Sendable {
  private let path: JSONPath
  private let text: ByteString

  public init(by path: ByteString) throws(SelectionError) {
    self.path = try JSONPath(relaxed: path)
    text = path
  }

  private enum Key: Equatable {
    case missing
    case boolValue(Bool)
    case number(Double)
    case quantity(Double, ByteString)
    case text(ByteString)
    case other
  }

  /// Sorts stably. Throws if no object has the field, or the path cannot be evaluated.
  public func sorted(_ objects: [StoredObject]) throws(SelectionError) -> [StoredObject] {
    let keys = try objects.map(key)
    guard keys.contains(where: { $0 != .missing }) || objects.isEmpty else {
      throw SelectionError("couldn't find any field with path \"\(text)\" in the list of objects")
    }
    return zip(keys, objects).sorted { Self.isLess($0.0, $1.0) }.map(\.1)
  }

  private func key(of object: StoredObject) throws(SelectionError) -> Key {
    guard let value = object.stored.object,
      let found = try path.find(value).joined().first
    else { return .missing }
    return switch found {
    case .null: .missing
    case .bool(let boolValue): .boolValue(boolValue)
    case .integer(let number): .number(Double(number))
    case .number(let number): .number(number)
    case .string(let text): Self.quantity(text).map { .quantity($0, text) } ?? .text(text)
    case .array, .object: .other
    }
  }

  private static func isLess(_ left: Key, _ right: Key) -> Bool {
    switch (left, right) {
    case (.boolValue(let left), .boolValue(let right)): !left && right
    case (.number(let left), .number(let right)): left < right
    case (.quantity(let left, _), .quantity(let right, _)): left < right
    case (.text(let left), .text(let right)), (.quantity(_, let left), .text(let right)),
      (.text(let left), .quantity(_, let right)):
      left < right
    default: rank(left) < rank(right)
    }
  }

  private static func rank(_ key: Key) -> Int {
    switch key {
    case .missing: 0
    case .boolValue: 1
    case .number: 2
    case .quantity, .text: 3
    case .other: 4
    }
  }

  /// Parses a quantity such as `100Mi`; nil for other strings.
  static func quantity(_ text: ByteString) -> Double? {
    let digits = text.prefix { "+-.0123456789".contains($0) }
    guard !digits.isEmpty, let number = Double(digits) else { return nil }
    let suffix = ByteString(text[digits.endIndex...])
    let powers = [
      "": 1, "n": 1e-9, "u": 1e-6, "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "P": 1e15,
      "E": 1e18, "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40, "Pi": 0x1p50, "Ei": 0x1p60,
    ]
    if let power = powers[suffix] { return number * power }
    guard let mark = suffix.first, "eE".contains(mark), Int(suffix.dropFirst()) != nil else {
      return nil
    }
    return Double(text)
  }
}
