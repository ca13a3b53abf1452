internal import FoundationEssentials
public import KeelsonAPITypes
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A kind that the API serves. The built-in kinds conform, and so can a `Codable` type for a custom
/// resource. It needs no properties for `apiVersion` and `kind`. A `Date` is coded as RFC 3339 text.
public protocol KubernetesObject: Codable, Sendable {
  static var resource: ResourceDescription { get }

  var metadata: ObjectMeta { get set }
}

/// The names under which the API serves a kind.
public struct ResourceDescription: Hashable, Sendable {
  public let apiVersion: ByteString
  public let kind: ByteString
  public let plural: ByteString
  public let isNamespaced: Bool

  public init(
    apiVersion: ByteString, kind: ByteString, plural: ByteString, isNamespaced: Bool = true
  ) {
    (self.apiVersion, self.kind) = (apiVersion, kind)
    (self.plural, self.isNamespaced) = (plural, isNamespaced)
  }
}

extension KubernetesObject {
  /// The reference by which dependents name this object as their controller.
  public var controllerReference: OwnerReference {
    OwnerReference {
      ($0.apiVersion, $0.kind) = (Self.resource.apiVersion, Self.resource.kind)
      ($0.name, $0.uid, $0.controller) = (metadata.name, metadata.uid, true)
    }
  }

  /// Whether the object is deleted, and only waits for its finalizers.
  public var isBeingDeleted: Bool { !metadata.raw.string("deletionTimestamp").isEmpty }

  private static func withKind(_ value: Value) -> Value {
    value.with("apiVersion", resource.apiVersion.raw).with("kind", resource.kind.raw)
  }

  static func decoded(_ value: Value) throws(KubernetesError) -> Self {
    // The items of a built-in kind's list lack `apiVersion` and `kind`.
    let value = withKind(value)
    if let view = (self as? any ObjectView.Type)?.init(raw: value) as? Self { return view }
    let decoder = JSONDecoder()
    decoder.dateDecodingStrategy = .iso8601
    do { return try decoder.decode(self, from: Data(value.json)) } catch {
      throw KubernetesError("\(resource.kind) \(value.metadata.name) cannot be decoded: \(error)")
    }
  }

  func encoded() throws(KubernetesError) -> Value {
    if let view = self as? any ObjectView { return Self.withKind(view.raw) }
    let encoder = JSONEncoder()
    encoder.dateEncodingStrategy = .iso8601
    do { return try Self.withKind(Value(json: Bytes(encoder.encode(self)))) } catch {
      throw KubernetesError("\(Self.resource.kind) \(metadata.name) cannot be encoded: \(error)")
    }
  }
}
