public import KeelsonPrimitives

/// Typed access to the fields of a JSON object. It keeps the fields that it does not know.
///
/// A property is optional if Kubernetes distinguishes an absent field from a zero one. Otherwise
/// an absent field reads as zero or empty.
public protocol ObjectView: FieldContent {
  /// The type's name in Kubernetes' OpenAPI schema.
  static var schemaName: StaticString { get }

  var raw: Value { get set }
}

extension ObjectView {
  /// Creates an object without fields.
  @inlinable public init() { self.init(raw: .emptyObject) }

  @inlinable public init(_ raw: Value) { self.init(raw: raw) }

  /// Creates an object with the fields that `build` sets.
  @inlinable
  public init(with build: (inout Self) -> Void) {
    self.init()
    build(&self)
  }

  /// Whether the object exists in its parent, with or without fields.
  @inlinable public var isPresent: Bool { !raw.isNull }

  /// Whether the object is absent or has no fields.
  @inlinable public var isEmpty: Bool { raw.object?.isEmpty ?? true }

  @inlinable public static func == (left: Self, right: Self) -> Bool { left.raw == right.raw }

  public func hash(into hasher: inout Hasher) { hasher.combine(raw) }
}

// What the generated properties call.
extension Value {
  /// Returns a member, or null. The two numbers are the `StringKey` of its name.
  @usableFromInline @inline(never)
  package func field(_ high: UInt64, _ low: UInt64, _ name: ByteString) -> Value {
    guard case .object(let object) = self else { return traced(.field(name)) }
    return object.value(StringKey(high: high, low: low), name) ?? .null
  }

  /// Sets a member, or removes it for nil and null. Only setting one creates an absent object.
  @usableFromInline @inline(never)
  package mutating func setField(_ name: ByteString, _ value: Value?) {
    let value = value?.isNull == true ? nil : value
    guard var object = object ?? (value == nil ? nil : Object()) else { return }
    // Releases the members, so that they are changed in place.
    self = .null
    object[name] = value
    self = .object(object)
  }

  /// Sets a member, or removes it if it is zero or empty, like Go's `omitempty`.
  @usableFromInline @inline(never)
  package mutating func setField(_ name: ByteString, unlessEmpty value: Value) {
    let isEmpty =
      switch value {
      case .string(let text): text.isEmpty
      case .array(let elements): elements.isEmpty
      case .object(let object): object.isEmpty
      default: value == 0 || value == false
      }
    setField(name, isEmpty ? nil : value)
  }
}
