public import KeelsonPrimitives

/// A type as which a field of an object can be read and written.
public protocol FieldContent: Hashable, Sendable {
  /// Interprets a value. Null, or a value of another type, reads as zero or empty.
  init(raw: Value)

  /// The untyped value. For the view of an absent object, it is null.
  var raw: Value { get }
}

extension FieldContent {
  /// Returns nil for the value of an absent field.
  @inlinable
  public init?(ifPresent raw: Value) {
    if raw.isNull { return nil }
    self.init(raw: raw)
  }
}

extension Value: FieldContent {
  @inlinable public init(raw: Value) { self = raw }
  @inlinable public var raw: Value { self }
}

extension ByteString: FieldContent {
  @inlinable public init(raw: Value) { self = raw.string ?? "" }
  @inlinable public var raw: Value { .string(self) }
}

extension Int64: FieldContent {
  @inlinable public init(raw: Value) { self = raw.integerValue ?? 0 }
  @inlinable public var raw: Value { .integer(self) }
}

extension Bool: FieldContent {
  @inlinable public init(raw: Value) { self = raw.boolValue ?? false }
  @inlinable public var raw: Value { .bool(self) }
}

/// A string with known values. It can hold any other too, such as one of a later release.
public protocol OpenEnum: FieldContent, ByteStringConvertible {
  init(_ rawValue: ByteString)

  var rawValue: ByteString { get }
}

extension OpenEnum {
  @inlinable public init(raw: Value) { self.init(ByteString(raw: raw)) }
  @inlinable public var raw: Value { .string(rawValue) }
  @inlinable public var description: ByteString { rawValue }

  @inlinable public static func == (left: Self, right: Self) -> Bool {
    left.rawValue == right.rawValue
  }

  public func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }
}
