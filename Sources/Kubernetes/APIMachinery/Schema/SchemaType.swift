public import Documents

/// A type of maps: the fields that it may have.
///
/// A small handle; types may contain themselves. Comparing two is cheap for Kubernetes' types, O(fields) for others.
public struct SchemaType: Hashable, Sendable {
  private enum Storage: Hashable, Sendable {
    /// The place in `KubernetesSchema`.
    case kubernetes(Int)
    /// A type that a stored definition makes.
    case custom(SchemaFields)
  }

  private let storage: Storage

  public init(kubernetes index: Int) { storage = .kubernetes(index) }

  init(custom fields: SchemaFields) { storage = .custom(fields) }

  /// The place in `KubernetesSchema`; nil for types that stored definitions make.
  public var builtInIndex: Int? {
    if case .kubernetes(let index) = storage { index } else { nil }
  }

  /// Whether a stored definition makes the type.
  public var isCustom: Bool { builtInIndex == nil }

  /// What it is made of.
  public var contents: SchemaFields {
    switch storage {
    case .kubernetes(let index): KubernetesSchema.shared.types[index]
    case .custom(let fields): fields
    }
  }

  /// The full name, such as `io.k8s.api.core.v1.PodSpec`.
  public var name: String { contents.name }

  /// Whether the status is written on its own, as the definition that makes the type says; false for Kubernetes' types.
  public var hasStatusSubresource: Bool { contents.hasStatusSubresource }

  /// The name without its package, such as `PodSpec`.
  public var shortName: String { contents.shortName }

  /// The fields, in the bytewise order of their names: the order of a `Value.Object`.
  public var fields: [SchemaField] { contents.fields }

  /// The fields in the order in which an API server writes them.
  public var writtenFields: [SchemaField] { contents.writtenFields }

  /// The field of this name; nil if there is none. Cost: O(log fields).
  public func field(named name: String) -> SchemaField? {
    let contents = contents
    return contents.fieldIndex(of: name).map { contents.fields[$0] }
  }

  /// What a field of this name may hold; nil if there is none. Cost: O(log fields).
  public func type(ofField name: String) -> FieldType? {
    let contents = contents
    return contents.fieldIndex(of: name).map { contents.fields[$0].type }
  }

  /// The place of a field among `fields`; nil if there is none of this name. Cost: O(log fields).
  public func index(ofField name: String) -> Int? { contents.fieldIndex(of: name) }

  /// Appends, for each member of an object, the place of its field among `fields`, and -1 for one that the type does not name.
  /// Cost: O(members and fields).
  public func appendFieldIndices(of object: Value.Object, to indices: inout [Int32]) {
    let contents = contents
    let members = object.members
    var next = 0
    for index in members.indices {
      indices.append(Int32(contents.fieldIndex(of: members, at: index, from: &next) ?? -1))
    }
  }

  /// Whether fields that the type does not name are kept as they are.
  public var keepsUnknownFields: Bool { contents.keepsUnknownFields }

  /// The kind of objects that are of this type; nil if it is only a part of others.
  public var kind: GroupVersionKind? { contents.kind }

  /// What a stored definition says about whole objects, in OpenAPI; nil for Kubernetes' types.
  public var openAPI: Value? { contents.openAPI }

  /// Whether a stored definition has rules for its objects beyond their schema.
  public var hasRules: Bool { contents.rules != nil }

  /// Whether Kubernetes has a protobuf message for it.
  public var hasMessage: Bool { contents.hasMessage }

  /// Whether objects of the type are one value when two versions of them come together.
  public var isAtomic: Bool { contents.isAtomic }
}

/// A kind with its version.
public struct GroupVersionKind: Hashable, Sendable {
  /// As manifests write it: `v1`, `apps/v1`.
  public var apiVersion: String
  /// The kind, as manifests name it.
  public var kind: String

  /// Names a kind.
  public init(apiVersion: String, kind: String) {
    self.apiVersion = apiVersion
    self.kind = kind
  }
}

/// What a type is made of.
///
/// Shared by reference: whoever looks at a value looks at its type, and copies none of its parts.
public final class SchemaFields: Sendable {
  public let name: String
  /// In the bytewise order of their names.
  public let fields: [SchemaField]
  /// The places of the fields in the order in which an API server writes them; empty for that of their names.
  let writtenOrder: [Int]
  public let keepsUnknownFields: Bool
  public let kind: GroupVersionKind?
  public let hasMessage: Bool
  let hasStatusSubresource: Bool
  /// The rules that a stored definition has for whole objects.
  public let rules: CELValidator?
  /// What a stored definition says about whole objects.
  let openAPI: Value?
  /// Whether objects of the type are one value: the schema says so at each of its fields.
  let isAtomic: Bool
  /// The beginnings of the fields' names.
  @usableFromInline let keys: [StringKey]
  /// What is asked most often about each field.
  private let flags: [Flags]

  private struct Flags: OptionSet {
    let rawValue: UInt8

    /// Its list lies in a message of its own.
    static let isWrapped = Flags(rawValue: 2)
    /// It may hold anything.
    static let isAny = Flags(rawValue: 4)
    /// It is a map whose names are free.
    static let isMap = Flags(rawValue: 8)
    /// A zero says no more than its absence.
    static let leavesZeroOut = Flags(rawValue: 16)
    /// Null is a value of its own.
    static let isNullable = Flags(rawValue: 32)

    init(rawValue: UInt8) { self.rawValue = rawValue }

    init(_ field: SchemaField) {
      self = []
      if field.wire?.isWrapped == true { insert(.isWrapped) }
      if field.type == .any { insert(.isAny) }
      if case .map = field.type { insert(.isMap) }
      if field.isNullable { insert(.isNullable) }
      if !field.keepsZero, field.defaultValue == nil, field.type.canBeAbsent {
        insert(.leavesZeroOut)
      }
    }
  }

  init(
    name: String, fields: [SchemaField], writtenOrder: [Int] = [], keepsUnknownFields: Bool = false,
    kind: GroupVersionKind? = nil, hasMessage: Bool = false, hasStatusSubresource: Bool = false,
    rules: CELValidator? = nil, openAPI: Value? = nil
  ) {
    self.name = name
    self.fields = fields
    self.writtenOrder = writtenOrder
    self.keepsUnknownFields = keepsUnknownFields
    self.kind = kind
    self.hasMessage = hasMessage
    self.hasStatusSubresource = hasStatusSubresource
    self.rules = rules
    self.openAPI = openAPI
    isAtomic = !fields.isEmpty && fields.allSatisfy(\.isAtomicMap)
    keys = fields.map { StringKey($0.name) }
    flags = fields.map { Flags($0) }
  }

  /// The name without its package.
  public var shortName: String {
    name.lastIndex(of: ".").map { String(name[name.index(after: $0)...]) } ?? name
  }

  /// The fields in the order in which an API server writes them, and tells what is wrong with them.
  public var writtenFields: [SchemaField] {
    writtenOrder.isEmpty ? fields : writtenOrder.map { fields[$0] }
  }

  /// Whether the list in a field lies in a message of its own.
  public func isWrapped(_ fieldIndex: Int) -> Bool { flags[fieldIndex].contains(.isWrapped) }

  /// Whether a zero in a field says no more than its absence.
  public func leavesZeroOut(_ fieldIndex: Int) -> Bool {
    flags[fieldIndex].contains(.leavesZeroOut)
  }

  /// Whether null is a value of its own in a field.
  public func isNullable(_ fieldIndex: Int) -> Bool { flags[fieldIndex].contains(.isNullable) }

  /// Whether a value says no more than the absence of the field does, so that an API server leaves it out.
  public func isOmitted(_ value: Value, at fieldIndex: Int) -> Bool {
    switch value {
    case .array(let elements): elements.isEmpty && !flags[fieldIndex].contains(.isAny)
    case .object(let object): object.isEmpty && flags[fieldIndex].contains(.isMap)
    default: flags[fieldIndex].contains(.leavesZeroOut) && value.isZero
    }
  }

  /// Whether a zero in a field says something else than the absence of the field does.
  public func showsZero(_ fieldIndex: Int) -> Bool {
    fields[fieldIndex].keepsZero || fields[fieldIndex].defaultValue != nil
  }

  /// Creates the object member for the field at an index.
  public func member(at index: Int, _ value: Value) -> Value.Object.Member {
    Value.Object.Member(fields[index].name, value, key: keys[index], at: index)
  }

  public func fieldIndex(of name: String) -> Int? {
    let key = StringKey(name)
    guard var fieldIndex = firstFieldIndex(of: key) else { return nil }
    if key.isComplete { return fieldIndex }
    // Of long names several may begin alike.
    while !isSame(fields[fieldIndex].name, name) {
      fieldIndex += 1
      guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
    }
    return fieldIndex
  }

  /// The place of the field whose name lies among other bytes; nil if there is none.
  public func fieldIndex(of name: Range<Int>, in bytes: Span<UInt8>) -> Int? {
    let key = StringKey(bytes, in: name)
    guard var fieldIndex = firstFieldIndex(of: key) else { return nil }
    if key.isComplete { return fieldIndex }
    while !isSame(fields[fieldIndex].name, bytes, name) {
      fieldIndex += 1
      guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
    }
    return fieldIndex
  }

  /// A bit for each field that an object has: the first one for the first field. No type of Kubernetes' has more fields than bits.
  public func bits(of object: Value.Object) -> UInt64 {
    let members = object.members
    var bits: UInt64 = 0
    var next = 0
    for index in members.indices {
      if let fieldIndex = fieldIndex(of: members, at: index, from: &next) {
        bits |= 1 &<< UInt64(fieldIndex)
      }
    }
    return bits
  }

  /// The place of the field that a member is; nil if there is none of its name. For members in their order.
  /// - Parameter next: where to look; then where to look for the next one. Zero for the first.
  @inlinable @inline(__always)
  public func fieldIndex(
    of members: [Value.Object.Member], at index: Int, from next: inout Int
  ) -> Int? {
    // Whoever has made the object has found it before.
    let guess = Int(members[index].fieldIndexHint)
    if guess < keys.count, keys[guess] == members[index].key,
      keys[guess].isComplete || isSame(fields[guess].name, members[index].name)
    {
      next = guess + 1
      return guess
    }
    return fieldIndex(of: members[index].name, members[index].key, from: &next)
  }

  /// The place of a field; nil if there is none of this name. For names that are asked for in their order, as members come.
  /// - Parameter next: where to look; then where to look for the next one. Zero for the first.
  @usableFromInline @inline(never)
  func fieldIndex(of name: String, _ key: StringKey, from next: inout Int) -> Int? {
    var fieldIndex = next
    let found = unsafe keys.withUnsafeBufferPointer { keys in
      while unsafe fieldIndex < keys.count && keys[fieldIndex] < key { fieldIndex &+= 1 }
      return unsafe fieldIndex < keys.count && keys[fieldIndex] == key
    }
    next = fieldIndex
    if !found { return nil }
    if !key.isComplete {
      // Of long names several may begin alike.
      while !isSame(fields[fieldIndex].name, name) {
        fieldIndex += 1
        guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
      }
    }
    next = fieldIndex + 1
    return fieldIndex
  }

  /// The first field whose name has a key; nil if none has.
  @inline(__always)
  private func firstFieldIndex(of key: StringKey) -> Int? {
    unsafe keys.withUnsafeBufferPointer { keys in
      var low = 0
      var high = keys.count
      while low < high {
        let middle = (low &+ high) / 2
        if unsafe keys[middle] < key { low = middle &+ 1 } else { high = middle }
      }
      return unsafe low < keys.count && keys[low] == key ? low : nil
    }
  }
}

extension SchemaFields: Hashable {
  public static func == (left: SchemaFields, right: SchemaFields) -> Bool {
    left === right
      || left.name == right.name && left.fields == right.fields
        && left.writtenOrder == right.writtenOrder
        && left.keepsUnknownFields == right.keepsUnknownFields && left.kind == right.kind
        && left.hasMessage == right.hasMessage
        && left.hasStatusSubresource == right.hasStatusSubresource && left.rules == right.rules
        && left.openAPI == right.openAPI
  }

  // Types of one name are seldom different ones.
  public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}
