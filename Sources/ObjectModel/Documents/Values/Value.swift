public import KeelsonPrimitives

/// A JSON or YAML value, like the content of an `Unstructured` in Kubernetes.
///
/// As in apimachinery, a number is either a 64-bit integer or a double.
public enum Value: Hashable, Sendable {
  case null
  case bool(Bool)
  case integer(Int64)
  /// A finite number that `integer` cannot represent.
  case number(Double)
  case string(ByteString)
  case array([Value])
  case object(Object)

  /// Returns `integer` if it can represent the number, or else `number`. Returns nil for infinities and NaN.
  public static func canonical(_ number: Double) -> Value? {
    guard number.isFinite else { return nil }
    guard number.rounded() == number, number.magnitude < 0x1p63 else { return .number(number) }
    // Above 2⁵³, the shortest decimal form, which JSON would contain, can differ from the exact value.
    if number.magnitude < 0x1p53 { return .integer(Int64(number)) }
    return Int64(NumberText.text(number)).map(Value.integer) ?? .number(number)
  }

  public static let emptyObject = Value.object(Object())

  @inlinable
  public var string: ByteString? {
    if case .string(let text) = self { text } else { nil }
  }

  @inlinable
  public var integerValue: Int64? {
    if case .integer(let number) = self { number } else { nil }
  }

  @inlinable
  public var boolValue: Bool? {
    if case .bool(let boolValue) = self { boolValue } else { nil }
  }

  @inlinable
  public var elements: [Value]? {
    if case .array(let elements) = self { elements } else { nil }
  }

  @inlinable
  public var object: Object? {
    if case .object(let object) = self { object } else { nil }
  }

  @inlinable public var isNull: Bool { if case .null = self { true } else { false } }

  /// A description of the value's type, for error messages.
  public var kindName: ByteString {
    switch self {
    case .null: "null"
    case .bool(let boolValue): "the boolean \(boolValue)"
    case .integer: "a number"
    case .number: "a number with a fraction"
    case .string: "a string"
    case .array: "a list"
    case .object: "a map"
    }
  }

  /// The member with this name; nil if it is absent or this is not an object. Cost: O(log members).
  @inlinable
  public subscript(name: ByteString) -> Value? { member(StringKey(name), name) }

  @usableFromInline
  func member(_ key: StringKey, _ name: ByteString) -> Value? {
    if case .object(let object) = self { object.value(key, name) } else { nil }
  }

  /// The value at a path. The overloads for two and three names avoid an array allocation.
  public subscript(path first: ByteString, second: ByteString) -> Value? {
    guard case .object(let object) = self else { return nil }
    return object[first]?[second]
  }

  public subscript(path first: ByteString, second: ByteString, third: ByteString) -> Value? {
    self[path: first, second]?[third]
  }

  @_disfavoredOverload
  public subscript(path path: ByteString...) -> Value? {
    var value = self
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value
  }

  /// A JSON object whose members are sorted bytewise by name, the order in which kube-apiserver writes maps.
  public struct Object: Hashable, Sendable {
    public struct Member: Hashable, Sendable {
      /// The name's `StringKey`, which lookups and sorting compare before the full name.
      public let key: StringKey
      public let name: ByteString
      public var value: Value
      /// The index of this field in its schema type, if it has been looked up before. It is only a hint for the next
      /// lookup.
      public let fieldIndexHint: UInt16

      public init(_ name: ByteString, _ value: Value) {
        self.init(name, value, key: StringKey(name), at: .max)
      }

      /// Creates a member from the precomputed `StringKey` of `name`, and the field's index in its schema type.
      @inlinable
      public init(_ name: ByteString, _ value: Value, key: StringKey, at fieldIndex: Int) {
        self.key = key
        self.name = name
        self.value = value
        fieldIndexHint = UInt16(truncatingIfNeeded: fieldIndex)
      }

      @inlinable
      public func with(_ value: Value, at fieldIndex: Int) -> Member {
        Member(name, value, key: key, at: fieldIndex)
      }

      @inlinable @inline(__always)
      public func hasSameName(as other: Member) -> Bool {
        key == other.key && (key.isComplete || name == other.name)
      }

      @inlinable @inline(__always)
      public func precedes(_ other: Member) -> Bool {
        key != other.key ? key < other.key : !key.isComplete && name < other.name
      }

      public static func == (left: Member, right: Member) -> Bool {
        left.hasSameName(as: right) && left.value == right.value
      }

      public func hash(into hasher: inout Hasher) {
        hasher.combine(name)
        hasher.combine(value)
      }
    }

    /// The members, sorted by their unique names.
    public private(set) var members: [Member] = []

    public init() {}

    /// Sorts the members. Returns nil if a name occurs twice. Cost: O(n log n), or O(n) if they are already sorted.
    public init?(unordered members: consuming [Member]) {
      if !Self.isStrictlyOrdered(members) {
        members.sort { $0.precedes($1) }
        guard Self.isStrictlyOrdered(members) else { return nil }
      }
      self.members = members
    }

    /// Creates an object from members that are already sorted by name and unique, which is not checked.
    public init(inOrder members: consuming [Member]) { self.members = members }

    private static func isStrictlyOrdered(_ members: [Member]) -> Bool {
      for index in members.indices.dropFirst() where !(members[index - 1].key < members[index].key)
      {
        guard members[index - 1].precedes(members[index]) else { return false }
      }
      return true
    }

    /// The value of a member. Assigning nil removes the member. Cost: O(log n) to read, O(n) to write.
    public subscript(name: ByteString) -> Value? {
      @inlinable get { value(StringKey(name), name) }
      set {
        let (index, exists) = search(StringKey(name), name)
        if exists {
          if let newValue { members[index].value = newValue } else { members.remove(at: index) }
        } else if let newValue {
          members.insert(Member(name, newValue), at: index)
        }
      }
    }

    /// Sets several members in one pass. A nil value removes the member.
    /// - Parameter changes: must be sorted by name.
    public mutating func set(_ changes: (name: ByteString, value: Value?)...) {
      var merged: [Member] = []
      merged.reserveCapacity(members.count + changes.count)
      var next = 0
      for change in changes {
        let new = Member(change.name, change.value ?? .null)
        while next < members.count, members[next].precedes(new) {
          merged.append(members[next])
          next += 1
        }
        if next < members.count, members[next].hasSameName(as: new) { next += 1 }
        if case .some = change.value { merged.append(new) }
      }
      merged.append(contentsOf: members[next...])
      invariant(Self.isStrictlyOrdered(merged), "members were set in another order than theirs")
      members = merged
    }

    public mutating func setValue(_ value: Value, at position: Int) {
      members[position].value = value
    }

    public static func == (left: Object, right: Object) -> Bool {
      if left.count != right.count { return false }
      if left.isCopy(of: right) { return true }
      // The comparison of arrays would copy each member.
      let (own, other) = (left.members.span, right.members.span)
      for index in own.indices
      where !own[index].hasSameName(as: other[index]) || own[index].value != other[index].value {
        return false
      }
      return true
    }

    /// Returns whether both objects share the same storage, which is a cheap proof of equality.
    public func isCopy(of other: Object) -> Bool { members.isCopy(of: other.members) }

    @inlinable public var isEmpty: Bool { members.isEmpty }

    @inlinable public var count: Int { members.count }

    /// Searches small objects linearly, which the branch predictor handles better than a binary search.
    @usableFromInline
    func value(_ key: StringKey, _ name: ByteString) -> Value? {
      guard members.count <= 24 else {
        let (index, exists) = search(key, name)
        return exists ? members[index].value : nil
      }
      return unsafe members.withUnsafeBufferPointer { members in
        var index = 0
        while index < members.count, unsafe members[index].key.high < key.high { index &+= 1 }
        while index < members.count, unsafe members[index].key.high == key.high {
          if unsafe members[index].key.low == key.low
            && (key.isComplete || members[index].name == name)
          {
            return unsafe members[index].value
          }
          index &+= 1
        }
        return nil
      }
    }

    /// Returns the index of a member, or the index at which it would be inserted.
    private func search(_ key: StringKey, _ name: ByteString) -> (index: Int, exists: Bool) {
      unsafe members.withUnsafeBufferPointer { members in
        (0..<members.count).binarySearch { index in
          let other = unsafe members[index].key
          if other != key { return other < key ? -1 : 1 }
          return key.isComplete ? 0 : unsafe members[index].name.compare(to: name)
        }
      }
    }
  }
}

extension Array {
  /// Returns whether both arrays share the same storage.
  func isCopy(of other: [Element]) -> Bool {
    unsafe withUnsafeBufferPointer { own in
      unsafe other.withUnsafeBufferPointer { other in
        unsafe own.baseAddress == other.baseAddress && own.count == other.count
      }
    }
  }
}

extension Value: ExpressibleByStringLiteral {
  @inlinable public init(stringLiteral text: String) { self = .string(ByteString(text)) }
}

extension Value: ExpressibleByIntegerLiteral {
  @inlinable public init(integerLiteral number: Int64) { self = .integer(number) }
}

extension Value: ExpressibleByBooleanLiteral {
  @inlinable public init(booleanLiteral boolValue: Bool) { self = .bool(boolValue) }
}

extension Value.Object: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (ByteString, Value)...) {
    self.init(keepingLast: elements.map { Member($0.0, $0.1) })
  }
}
