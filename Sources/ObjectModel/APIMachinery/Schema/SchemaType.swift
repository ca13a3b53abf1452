public import KeelsonDocuments
public import KeelsonPrimitives

/// A lightweight handle to an object type, which may be recursive.
///
/// Comparison is O(1) for built-in types, and O(fields) for the types of CRDs.
public struct SchemaType: Hashable, Sendable {
  private enum Storage: Hashable, Sendable {
    case kubernetes(Int)
    case custom(SchemaFields)
  }

  private let storage: Storage

  public init(kubernetes index: Int) { storage = .kubernetes(index) }

  init(custom fields: SchemaFields) { storage = .custom(fields) }

  /// The index in `KubernetesSchema.types`; nil for the types of CRDs.
  public var builtInIndex: Int? {
    if case .kubernetes(let index) = storage { index } else { nil }
  }

  public var isCustom: Bool { builtInIndex == nil }

  public var contents: SchemaFields {
    switch storage {
    case .kubernetes(let index): KubernetesSchema.shared.types[index]
    case .custom(let fields): fields
    }
  }

  /// The full name, such as `io.k8s.api.core.v1.PodSpec`.
  public var name: ByteString { contents.name }

  /// Whether the type's CRD enables the `status` subresource; false for built-in types.
  public var hasStatusSubresource: Bool { contents.hasStatusSubresource }

  /// The name without its package, such as `PodSpec`.
  public var shortName: ByteString { contents.shortName }

  /// The fields, sorted bytewise by name like the members of a `Value.Object`.
  public var fields: [SchemaField] { contents.fields }

  /// The fields in the order in which kube-apiserver serializes them.
  public var writtenFields: [SchemaField] { contents.writtenFields }

  /// Looks up a field. Cost: O(log fields).
  public func field(named name: ByteString) -> SchemaField? {
    let contents = contents
    return contents.fieldIndex(of: name).map { contents.fields[$0] }
  }

  /// Looks up a field's type. Cost: O(log fields).
  public func type(ofField name: ByteString) -> FieldType? {
    let contents = contents
    return contents.fieldIndex(of: name).map { contents.fields[$0].type }
  }

  /// Returns a field's index in `fields`. Cost: O(log fields).
  public func index(ofField name: ByteString) -> Int? { contents.fieldIndex(of: name) }

  /// Appends the index in `fields` of each member of an object, or -1 if it is unknown. Cost: O(members + fields).
  public func appendFieldIndices(of object: Value.Object, to indices: inout [Int32]) {
    let contents = contents
    let members = object.members
    var next = 0
    for index in members.indices {
      indices.append(Int32(contents.fieldIndex(of: members, at: index, from: &next) ?? -1))
    }
  }

  /// Whether unknown fields are preserved instead of pruned.
  public var keepsUnknownFields: Bool { contents.keepsUnknownFields }

  /// The kind, if this is the type of top-level objects.
  public var kind: GroupVersionKind? { contents.kind }

  /// The CRD's `openAPIV3Schema`; nil for built-in types.
  public var openAPI: Value? { contents.openAPI }

  /// The CRD's schema for pruning, defaulting and validation; nil unless this is the type of whole custom resources.
  public var structural: StructuralSchema? { contents.structural }

  public var hasMessage: Bool { contents.hasMessage }

  /// Whether a merge replaces values of this type as a whole.
  public var isAtomic: Bool { contents.isAtomic }
}

public struct GroupVersionKind: Hashable, Sendable {
  /// `v1` in the core group, otherwise with the group, as in `apps/v1`.
  public var apiVersion: ByteString
  public var kind: ByteString

  public init(apiVersion: ByteString, kind: ByteString) {
    self.apiVersion = apiVersion
    self.kind = kind
  }
}

/// The contents of a `SchemaType`. It is a class so that traversing a value copies no part of its schema.
public final class SchemaFields: Sendable {
  public let name: ByteString
  /// The fields, sorted bytewise by name.
  public let fields: [SchemaField]
  /// Indices into `fields`, in kube-apiserver's serialization order; empty if that is the order of `fields`.
  let writtenOrder: [Int]
  public let keepsUnknownFields: Bool
  public let kind: GroupVersionKind?
  public let hasMessage: Bool
  let hasStatusSubresource: Bool
  /// The CRD's CEL validation rules. Only the top-level type has them.
  public let rules: CELValidator?
  /// The CRD's `openAPIV3Schema`. Only the top-level type has it.
  let openAPI: Value?
  /// The prepared form of `openAPI`.
  let structural: StructuralSchema?
  /// Whether merges replace values of this type as a whole. The schema marks this on each of the type's fields.
  let isAtomic: Bool
  /// The `StringKey` (packed name prefix) of each field, for fast lookup.
  @usableFromInline let keys: [StringKey]
  /// Bit flags for each field, which hot paths read instead of the `SchemaField`.
  private let flags: [Flags]

  private struct Flags: OptionSet {
    let rawValue: UInt8

    static let isWrapped = Flags(rawValue: 2)
    /// The field's type is `any`.
    static let isAny = Flags(rawValue: 4)
    /// The field is a map with arbitrary keys.
    static let isMap = Flags(rawValue: 8)
    static let leavesZeroOut = Flags(rawValue: 16)

    init(rawValue: UInt8) { self.rawValue = rawValue }

    init(_ field: SchemaField) {
      self = []
      if field.wire?.isWrapped == true { insert(.isWrapped) }
      if field.type == .any { insert(.isAny) }
      if case .map = field.type { insert(.isMap) }
      if !field.keepsZero, field.defaultValue == nil, field.type.canBeAbsent {
        insert(.leavesZeroOut)
      }
    }
  }

  init(
    name: ByteString, fields: [SchemaField], writtenOrder: [Int] = [],
    keepsUnknownFields: Bool = false,
    kind: GroupVersionKind? = nil, hasMessage: Bool = false, hasStatusSubresource: Bool = false,
    rules: CELValidator? = nil, openAPI: Value? = nil, structural: StructuralSchema? = nil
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
    self.structural = structural
    isAtomic = !fields.isEmpty && fields.allSatisfy(\.isAtomicMap)
    keys = fields.map { StringKey($0.name) }
    flags = fields.map { Flags($0) }
  }

  public var shortName: ByteString {
    name.lastIndex(of: ".").map { ByteString(name[name.index(after: $0)...]) } ?? name
  }

  /// The fields in the order in which kube-apiserver serializes and validates them.
  public var writtenFields: [SchemaField] {
    writtenOrder.isEmpty ? fields : writtenOrder.map { fields[$0] }
  }

  public func isWrapped(_ fieldIndex: Int) -> Bool { flags[fieldIndex].contains(.isWrapped) }

  public func leavesZeroOut(_ fieldIndex: Int) -> Bool {
    flags[fieldIndex].contains(.leavesZeroOut)
  }

  /// Returns whether kube-apiserver omits the value, because it is equivalent to an absent field.
  public func isOmitted(_ value: Value, at fieldIndex: Int) -> Bool {
    switch value {
    case .array(let elements): elements.isEmpty && !flags[fieldIndex].contains(.isAny)
    case .object(let object): object.isEmpty && flags[fieldIndex].contains(.isMap)
    default: flags[fieldIndex].contains(.leavesZeroOut) && value.isZero
    }
  }

  /// Returns whether a zero value of the field is serialized.
  public func showsZero(_ fieldIndex: Int) -> Bool {
    fields[fieldIndex].keepsZero || fields[fieldIndex].defaultValue != nil
  }

  public func member(at index: Int, _ value: Value) -> Value.Object.Member {
    Value.Object.Member(fields[index].name, value, key: keys[index], at: index)
  }

  public func fieldIndex(of name: ByteString) -> Int? {
    let key = StringKey(name)
    guard var fieldIndex = firstFieldIndex(of: key) else { return nil }
    if key.isComplete { return fieldIndex }
    // Long names can have the same `StringKey`, so compare the full names.
    while fields[fieldIndex].name != name {
      fieldIndex += 1
      guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
    }
    return fieldIndex
  }

  /// Returns the index of the field whose name is in a range of `bytes`.
  public func fieldIndex(of name: Range<Int>, in bytes: Span<UInt8>) -> Int? {
    let key = StringKey(bytes, in: name)
    guard var fieldIndex = firstFieldIndex(of: key) else { return nil }
    if key.isComplete { return fieldIndex }
    while !fields[fieldIndex].name.equals(bytes, in: name) {
      fieldIndex += 1
      guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
    }
    return fieldIndex
  }

  /// Returns a bit mask of the fields that an object has, by field index. No built-in type has more than 64 fields.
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

  /// Returns the field index of a member; nil if it is unknown. Members must be looked up in order.
  /// - Parameter next: the search cursor, which the call advances. It starts at zero.
  @inlinable @inline(__always)
  public func fieldIndex(
    of members: [Value.Object.Member], at index: Int, from next: inout Int
  ) -> Int? {
    // Try the member's cached field index first.
    let guess = Int(members[index].fieldIndexHint)
    if guess < keys.count, keys[guess] == members[index].key,
      keys[guess].isComplete || fields[guess].name == members[index].name
    {
      next = guess + 1
      return guess
    }
    return fieldIndex(of: members[index].name, members[index].key, from: &next)
  }

  /// Searches linearly from the cursor `next`, which starts at zero. Names must be looked up in sorted order.
  @usableFromInline @inline(never)
  func fieldIndex(of name: ByteString, _ key: StringKey, from next: inout Int) -> Int? {
    var fieldIndex = next
    let found = unsafe keys.withUnsafeBufferPointer { keys in
      while unsafe fieldIndex < keys.count && keys[fieldIndex] < key { fieldIndex &+= 1 }
      return unsafe fieldIndex < keys.count && keys[fieldIndex] == key
    }
    next = fieldIndex
    if !found { return nil }
    if !key.isComplete {
      // Long names can have the same `StringKey`, so compare the full names.
      while fields[fieldIndex].name != name {
        fieldIndex += 1
        guard fieldIndex < keys.count, keys[fieldIndex] == key else { return nil }
      }
    }
    next = fieldIndex + 1
    return fieldIndex
  }

  /// Returns the index of the first field with this key, by binary search.
  @inline(__always)
  private func firstFieldIndex(of key: StringKey) -> Int? {
    unsafe keys.withUnsafeBufferPointer { keys in
      let index = (0..<keys.count).partitioningIndex { unsafe !(keys[$0] < key) }
      return unsafe index < keys.count && keys[index] == key ? index : nil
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

  // Hashes only the name, which different types rarely share.
  public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}
