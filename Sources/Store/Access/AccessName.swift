public import KeelsonPrimitives

/// The name of a user or role: UTF-8, compared byte by byte.
///
/// `String` compares by canonical equivalence (a precomposed accented letter equals a letter plus a combining accent),
/// which would let one user impersonate another.
public struct AccessName: Hashable, Comparable, Sendable, CustomStringConvertible,
  ExpressibleByStringLiteral
{
  public let bytes: Bytes

  public init(_ bytes: Bytes) { self.bytes = bytes }

  public init(_ text: String) { bytes = Bytes(text.utf8) }

  public init(stringLiteral value: String) { self.init(value) }

  /// The name of the superuser, and of its role.
  public static let root: AccessName = "root"

  public var isEmpty: Bool { bytes.isEmpty }

  public static func < (left: AccessName, right: AccessName) -> Bool {
    isOrdered(left.bytes, before: right.bytes)
  }

  public var description: String { String(decoding: bytes, as: UTF8.self) }
}

/// A counter of changes to users and roles. It starts at 1 in a new store.
public struct AuthRevision: RawRepresentable, Hashable, Comparable, Sendable,
  CustomStringConvertible
{
  public var rawValue: UInt64

  public init(rawValue: UInt64) { self.rawValue = rawValue }

  public init(_ rawValue: UInt64) { self.rawValue = rawValue }

  public static let first = AuthRevision(1)

  public var next: AuthRevision { AuthRevision(rawValue + 1) }

  public static func < (left: AuthRevision, right: AuthRevision) -> Bool {
    left.rawValue < right.rawValue
  }

  public var description: String { String(rawValue) }
}
