public import KeelsonPrimitives

/// Typed access to a JSON object with arbitrary keys, in their order. An absent one is empty.
public struct MapView<Content: FieldContent>: FieldContent, RandomAccessCollection,
  ExpressibleByDictionaryLiteral
{
  /// The untyped entries.
  public var object: KeelsonDocuments.Value.Object
  @usableFromInline var isTracer = false

  @inlinable
  public init(raw: KeelsonDocuments.Value) {
    object = raw.object ?? KeelsonDocuments.Value.Object()
    isTracer = raw.isTracer
  }

  public init(dictionaryLiteral entries: (ByteString, Content)...) {
    object = KeelsonDocuments.Value.Object(keepingLast: entries.map { .init($0, $1.raw) })
  }

  @inlinable public var raw: KeelsonDocuments.Value { .object(object) }

  public var keys: [ByteString] { object.members.map(\.name) }

  /// The value of a key. Assigning nil removes it. Cost: O(log n) to read, O(n) to write.
  @inlinable
  public subscript(key: ByteString) -> Content? {
    get {
      (isTracer ? KeelsonDocuments.Value.trace(.key(key)) : object[key]).map(Content.init(raw:))
    }
    set { object[key] = newValue?.raw }
  }

  @inlinable public var startIndex: Int { 0 }

  @inlinable public var endIndex: Int { object.count }

  @inlinable
  public subscript(index: Int) -> (key: ByteString, value: Content) {
    (object.members[index].name, Content(raw: object.members[index].value))
  }
}
