internal import Primitives

/// A document as data: what YAML and JSON have in common.
///
/// Numbers are as the Kubernetes API machinery keeps them: 64-bit integers, and IEEE doubles for all others.
public enum Value: Hashable, Sendable {
  /// Nothing.
  case null
  /// True or false.
  case bool(Bool)
  /// A whole number.
  case integer(Int64)
  /// Any other number; never infinite, never "not a number", and not what `integer` could hold.
  case number(Double)
  /// Text.
  case string(String)
  /// Values in order.
  case array([Value])
  /// Values by name.
  case object(Object)

  /// A number in the case that it belongs to; nil for infinities and "not a number".
  public static func canonical(_ number: Double) -> Value? {
    guard number.isFinite else { return nil }
    guard number.rounded() == number, number.magnitude < 0x1p63 else { return .number(number) }
    // Beyond 53 bits the shortest digits, which JSON would carry, are not the number's own.
    if number.magnitude < 0x1p53 { return .integer(Int64(number)) }
    return Int64(NumberText.text(number)).map(Value.integer) ?? .number(number)
  }

  /// An object without members.
  public static let emptyObject = Value.object(Object())

  /// The text, if it is text.
  @inlinable
  public var text: String? {
    if case .string(let text) = self { text } else { nil }
  }

  /// The whole number, if it is one.
  @inlinable
  public var integerValue: Int64? {
    if case .integer(let number) = self { number } else { nil }
  }

  /// The truth value, if it is one.
  @inlinable
  public var boolValue: Bool? {
    if case .bool(let boolValue) = self { boolValue } else { nil }
  }

  /// The elements, if it is an array.
  @inlinable
  public var elements: [Value]? {
    if case .array(let elements) = self { elements } else { nil }
  }

  /// The members, if it is an object.
  @inlinable
  public var object: Object? {
    if case .object(let object) = self { object } else { nil }
  }

  /// Whether it is null.
  @inlinable public var isNull: Bool { if case .null = self { true } else { false } }

  /// What kind of thing it is, for messages.
  public var kindName: String {
    switch self {
    case .null: "null"
    case .bool(let boolValue): "the boolean \(boolValue)"
    case .integer: "a number"
    case .number: "a number with a fraction"
    case .string: "text"
    case .array: "a list"
    case .object: "a map"
    }
  }

  /// A member of an object; nil if there is none, or if this is no object. Cost: O(log members).
  @inlinable
  public subscript(name: String) -> Value? { member(StringKey(name), name) }

  @usableFromInline
  func member(_ key: StringKey, _ name: String) -> Value? {
    if case .object(let object) = self { object.value(key, name) } else { nil }
  }

  /// What lies at the end of a path of two names, which most paths have.
  public subscript(path first: String, second: String) -> Value? {
    guard case .object(let object) = self else { return nil }
    return object[first]?[second]
  }

  /// What lies at the end of a path of three names.
  public subscript(path first: String, second: String, third: String) -> Value? {
    self[path: first, second]?[third]
  }

  /// What lies at the end of a path of names.
  public subscript(path path: String...) -> Value? {
    var value = self
    for name in path {
      guard let next = value[name] else { return nil }
      value = next
    }
    return value
  }

  /// Members of an object, in the order of their names' bytes: the order that kube-apiserver writes.
  public struct Object: Hashable, Sendable {
    /// A name and its value.
    public struct Member: Hashable, Sendable {
      /// The key of the name, which lookups and sorting compare first.
      public let key: StringKey
      public let name: String
      /// The value.
      public var value: Value
      /// Where the field of this name was found last among those of a type: a guess for whoever looks for it again.
      public let fieldIndexHint: UInt16

      public init(_ name: String, _ value: Value) {
        self.init(name, value, key: StringKey(name), at: .max)
      }

      /// - Parameters:
      ///   - key: must be the key of `name`.
      ///   - fieldIndex: the index of the field in its schema type.
      @inlinable
      public init(_ name: String, _ value: Value, key: StringKey, at fieldIndex: Int) {
        self.key = key
        self.name = name
        self.value = value
        fieldIndexHint = UInt16(truncatingIfNeeded: fieldIndex)
      }

      /// Returns a member with the same name and a new value.
      @inlinable
      public func with(_ value: Value, at fieldIndex: Int) -> Member {
        Member(name, value, key: key, at: fieldIndex)
      }

      @inlinable @inline(__always)
      public func hasSameName(as other: Member) -> Bool {
        key == other.key && (key.isComplete || isSame(name, other.name))
      }

      @inlinable @inline(__always)
      public func precedes(_ other: Member) -> Bool {
        key != other.key ? key < other.key : !key.isComplete && compareBytes(name, other.name) < 0
      }

      public static func == (left: Member, right: Member) -> Bool {
        left.name == right.name && left.value == right.value
      }

      public func hash(into hasher: inout Hasher) {
        hasher.combine(name)
        hasher.combine(value)
      }
    }

    /// All members, ordered by name; no name occurs twice.
    public private(set) var members: [Member] = []

    /// An object without members.
    public init() {}

    /// Orders members; nil if a name occurs twice. Cost: O(n log n), O(n) if they are in order already.
    public init?(unordered members: consuming [Member]) {
      if !Self.isStrictlyOrdered(members) {
        members.sort { $0.precedes($1) }
        guard Self.isStrictlyOrdered(members) else { return nil }
      }
      self.members = members
    }

    /// Takes members whose order is known, such as some of another object's.
    public init(inOrder members: consuming [Member]) { self.members = members }

    private static func isStrictlyOrdered(_ members: [Member]) -> Bool {
      for index in members.indices.dropFirst() where !(members[index - 1].key < members[index].key)
      {
        guard members[index - 1].precedes(members[index]) else { return false }
      }
      return true
    }

    /// The value of a member. Assigning nil removes the member. Cost: O(log n) to read, O(n) to write.
    public subscript(name: String) -> Value? {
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

    /// Sets several members at once; nil removes one. Cost: O(members and changes).
    /// - Parameter changes: in the order of their names.
    public mutating func set(_ changes: (name: String, value: Value?)...) {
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

    /// Changes the value of the member at a place.
    public mutating func setValue(_ value: Value, at position: Int) {
      members[position].value = value
    }

    /// Whether these members are a copy of others of which neither has changed since: then they lie in the same memory.
    public func isCopy(of other: Object) -> Bool { members.isCopy(of: other.members) }

    /// Whether there are no members.
    @inlinable public var isEmpty: Bool { members.isEmpty }

    /// The number of members.
    @inlinable public var count: Int { members.count }

    /// Searches small objects linearly, which the branch predictor handles better than a binary search.
    @usableFromInline
    func value(_ key: StringKey, _ name: String) -> Value? {
      guard members.count <= 24 else {
        let (index, exists) = search(key, name)
        return exists ? members[index].value : nil
      }
      return unsafe members.withUnsafeBufferPointer { members in
        var index = 0
        while index < members.count, unsafe members[index].key.high < key.high { index &+= 1 }
        while index < members.count, unsafe members[index].key.high == key.high {
          if unsafe members[index].key.low == key.low
            && (key.isComplete || isSame(members[index].name, name))
          {
            return unsafe members[index].value
          }
          index &+= 1
        }
        return nil
      }
    }

    /// Returns the index of a member, or the index at which it would be inserted.
    private func search(_ key: StringKey, _ name: String) -> (index: Int, exists: Bool) {
      unsafe members.withUnsafeBufferPointer { members in
        var low = 0
        var high = members.count
        while low < high {
          let middle = (low &+ high) / 2
          let other = unsafe members[middle].key
          var isBefore = other < key
          if other == key {
            let order = key.isComplete ? 0 : unsafe compareBytes(members[middle].name, name)
            if order == 0 { return (middle, true) }
            isBefore = order < 0
          }
          if isBefore { low = middle &+ 1 } else { high = middle }
        }
        return (low, false)
      }
    }
  }
}

extension Array {
  /// Whether both have the same elements in the same memory. Equal ones may also lie in different places.
  fileprivate func isCopy(of other: [Element]) -> Bool {
    unsafe withUnsafeBufferPointer { own in
      unsafe other.withUnsafeBufferPointer { other in
        unsafe own.baseAddress == other.baseAddress && own.count == other.count
      }
    }
  }
}

extension Value {
  /// Whether both are written alike: texts are compared byte by byte, where `==` takes different spellings of one character
  /// for the same.
  public func isIdentical(to other: Value) -> Bool {
    switch (self, other) {
    case (.string(let text), .string(let other)): isSame(text, other)
    case (.array(let elements), .array(let others)):
      elements.isCopy(of: others)
        || elements.count == others.count
          && zip(elements, others).allSatisfy { $0.isIdentical(to: $1) }
    case (.object(let object), .object(let other)):
      object.isCopy(of: other)
        || object.count == other.count
          && zip(object.members, other.members).allSatisfy {
            $0.hasSameName(as: $1) && $0.value.isIdentical(to: $1.value)
          }
    default: self == other
    }
  }
}

extension Value: ExpressibleByStringLiteral {
  @inlinable public init(stringLiteral text: String) { self = .string(text) }
}

extension Value: ExpressibleByIntegerLiteral {
  @inlinable public init(integerLiteral number: Int64) { self = .integer(number) }
}

extension Value: ExpressibleByBooleanLiteral {
  @inlinable public init(booleanLiteral boolValue: Bool) { self = .bool(boolValue) }
}

extension Value.Object: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (String, Value)...) {
    self.init(keepingLast: elements.map { Member($0.0, $0.1) })
  }
}
