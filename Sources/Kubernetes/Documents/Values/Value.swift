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
  public var text: String? {
    if case .string(let text) = self { text } else { nil }
  }

  /// The whole number, if it is one.
  public var integerValue: Int64? {
    if case .integer(let number) = self { number } else { nil }
  }

  /// The truth value, if it is one.
  public var boolValue: Bool? {
    if case .bool(let boolValue) = self { boolValue } else { nil }
  }

  /// The elements, if it is an array.
  public var elements: [Value]? {
    if case .array(let elements) = self { elements } else { nil }
  }

  /// The members, if it is an object.
  public var object: Object? {
    if case .object(let object) = self { object } else { nil }
  }

  /// Whether it is null.
  public var isNull: Bool { if case .null = self { true } else { false } }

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
  public subscript(name: String) -> Value? {
    if case .object(let object) = self { object[name] } else { nil }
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
      /// The name. Short ones lie in place, as `TextWords` has it, however they were made.
      public let name: String
      /// The value.
      public var value: Value
      /// Where the field of this name was found last among those of a type: a guess for whoever looks for it again.
      public let fieldIndexHint: UInt16

      /// Puts a name and its value together.
      public init(_ name: String, _ value: Value) { self.init(name, value, at: .max) }

      /// - Parameter place: that of the field among those of its type.
      @inline(__always)
      public init(_ name: String, _ value: Value, at place: Int) {
        self.name =
          TextWords(name).isInPlace ? name : String(decoding: Bytes(name.utf8), as: UTF8.self)
        self.value = value
        fieldIndexHint = UInt16(truncatingIfNeeded: place)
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
        members.sort { isOrdered($0.name, before: $1.name) }
        guard Self.isStrictlyOrdered(members) else { return nil }
      }
      self.members = members
    }

    /// Takes members whose order is known, such as some of another object's.
    public init(inOrder members: consuming [Member]) { self.members = members }

    private static func isStrictlyOrdered(_ members: [Member]) -> Bool {
      unsafe members.withUnsafeBufferPointer { members in
        if members.count < 2 { return true }
        var last = unsafe members.key(at: 0)
        for place in 1..<members.count {
          let key = unsafe members.key(at: place)
          guard
            unsafe last < key
              || last == key && !key.isWhole
                && isOrdered(members[place - 1].name, before: members[place].name)
          else { return false }
          last = key
        }
        return true
      }
    }

    /// The member of this name; setting nil removes it. Cost: O(log n) to read, O(n) to write.
    public subscript(name: String) -> Value? {
      get { firstPlace(of: name).map { members[$0].value } }
      set {
        if let place = firstPlace(of: name) {
          if let newValue { members[place].value = newValue } else { members.remove(at: place) }
        } else if let newValue {
          members.insert(Member(name, newValue), at: place(of: name).place)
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
        while next < members.count, isOrdered(members[next].name, before: change.name) {
          merged.append(members[next])
          next += 1
        }
        if next < members.count, isSame(members[next].name, change.name) { next += 1 }
        if let value = change.value { merged.append(Member(change.name, value)) }
      }
      merged.append(contentsOf: members[next...])
      invariant(Self.isStrictlyOrdered(merged), "members were set in another order than theirs")
      members = merged
    }

    /// Changes the value of the member at a place.
    public mutating func setValue(_ value: Value, at place: Int) { members[place].value = value }

    /// Whether these members are a copy of others of which neither has changed since: then they lie in the same memory.
    public func isCopy(of other: Object) -> Bool { members.isCopy(of: other.members) }

    /// Whether there are no members.
    public var isEmpty: Bool { members.isEmpty }

    /// The number of members.
    public var count: Int { members.count }

    /// Where the member of this name is; nil if there is none.
    ///
    /// Of few members each is looked at: a processor foresees that, where it would often be wrong about the halves of a search.
    private func firstPlace(of name: String) -> Int? {
      let words = TextWords(name)
      guard members.count <= Self.fewMembers, words.isInPlace else {
        let (place, exists) = place(of: name)
        return exists ? place : nil
      }
      return unsafe members.withUnsafeBufferPointer { members in
        if words.isShort {
          for place in 0..<members.count where unsafe members.words(at: place) == words {
            return place
          }
        } else {
          for place in 0..<members.count
          where unsafe members.words(at: place).hasLength(of: words)
            && isSame(members[place].name, name)
          {
            return place
          }
        }
        return nil
      }
    }

    private static let fewMembers = 24

    /// Where the member of this name is, or would be.
    private func place(of name: String) -> (place: Int, exists: Bool) {
      let key = TextKey(name)
      return unsafe members.withUnsafeBufferPointer { members in
        var low = 0
        var high = members.count
        while low < high {
          let middle = (low &+ high) / 2
          let other = unsafe members.key(at: middle)
          if other == key {
            if key.isWhole { return (middle, true) }
            let found = unsafe members[middle].name
            if isSame(found, name) { return (middle, true) }
            if isOrdered(found, before: name) { low = middle &+ 1 } else { high = middle }
          } else if other < key {
            low = middle &+ 1
          } else {
            high = middle
          }
        }
        return (low, false)
      }
    }
  }
}

extension UnsafeBufferPointer<Value.Object.Member> {
  /// The key of a member's name, which comes first in the member.
  @inline(__always)
  fileprivate func key(at place: Int) -> TextKey {
    guard let start = baseAddress else { fatalError("no members have no names") }
    return unsafe TextKey(at: UnsafeRawPointer(start + place).assumingMemoryBound(to: String.self))
  }

  /// The words of a member's name.
  @inline(__always)
  fileprivate func words(at place: Int) -> TextWords {
    guard let start = baseAddress else { fatalError("no members have no names") }
    return unsafe TextWords(at: UnsafeRawPointer(start + place))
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
            isSame($0.name, $1.name) && $0.value.isIdentical(to: $1.value)
          }
    default: self == other
    }
  }
}

extension Value: ExpressibleByStringLiteral {
  public init(stringLiteral text: String) { self = .string(text) }
}

extension Value: ExpressibleByIntegerLiteral {
  public init(integerLiteral number: Int64) { self = .integer(number) }
}

extension Value: ExpressibleByBooleanLiteral {
  public init(booleanLiteral boolValue: Bool) { self = .bool(boolValue) }
}

extension Value.Object: ExpressibleByDictionaryLiteral {
  public init(dictionaryLiteral elements: (String, Value)...) {
    self.init(keepingLast: elements.map { Member($0.0, $0.1) })
  }
}
