public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives

/// An object decoded from its storage format.
public struct DecodedObject: Hashable, Sendable {
  /// The object, including `apiVersion` and `kind`.
  public var value: Value
  /// The unknown fields, and the values that JSON cannot represent. Encoding the object again loses them.
  public var issues: [FieldIssue]

  package init(value: Value, issues: [FieldIssue]) { (self.value, self.issues) = (value, issues) }
}

/// Encodes and decodes objects in kube-apiserver's storage formats.
public enum ObjectCodec {
  public enum Form: ByteString, Hashable, Sendable {
    case json
    /// Protobuf, which only built-in kinds support.
    case protobuf
  }

  public struct Encoded: Hashable, Sendable {
    public var bytes: Bytes
    public var form: Form
    /// The fields that the format cannot represent, which were dropped. Always empty for JSON.
    public var issues: [FieldIssue]
  }

  /// Decodes a stored JSON or protobuf value.
  /// - Throws: if the value is corrupt, encrypted, CBOR, of an unknown protobuf kind, or not an object.
  public static func decode(_ bytes: Bytes) throws(CodecError) -> DecodedObject {
    switch StoredValue(bytes) {
    case .json(let value): return DecodedObject(value: value, issues: [])
    case .protobuf(let object): return object
    case .unreadable(let reason): throw CodecError(reason)
    case let other: throw CodecError("the value is \(other.name)")
    }
  }

  /// Decodes a value that starts with the prefix `k8s\0`.
  static func decodeProtobuf(
    _ bytes: Bytes, depthMax: Int = DocumentLimits().depth
  ) throws(CodecError) -> DecodedObject {
    let envelope = try StorageEnvelope(bytes)
    guard envelope.encoding.isEmpty else {
      throw CodecError("the object is compressed in the unknown form \"\(envelope.encoding)\"")
    }
    let kind = envelope.kind
    if envelope.contentType == "application/json" {
      do throws(SyntaxError) {
        return DecodedObject(value: try Value(json: Bytes(bytes[envelope.content])), issues: [])
      } catch {
        throw CodecError("the object in the envelope is no JSON: \(error.message)")
      }
    }
    guard let type = Schema.kubernetes.type(kind), type.hasMessage else {
      throw CodecError(
        "the Kubernetes protobuf holds a \(kind.kind) of \(kind.apiVersion), whose message is not known"
      )
    }
    var object: Value.Object
    var issues: [FieldIssue] = []
    var reader = FastProtobufReader(bytes)
    if depthMax >= FastProtobufReader.depthMax,
      let plain = reader.object(type, in: envelope.content)
    {
      object = plain
    } else {
      var decoder = MessageDecoder(bytes, depthMax: depthMax)
      object = try decoder.object(type, in: envelope.content)
      issues = decoder.issues
    }
    object["apiVersion"] = .string(kind.apiVersion)
    object["kind"] = .string(kind.kind)
    return DecodedObject(value: .object(object), issues: issues)
  }

  /// Encodes an object in its own API version.
  /// - Throws: if a value does not match its field's type, or the kind has no protobuf message.
  public static func encode(
    _ object: Value, as form: Form, rawExtensions: RawExtensions = RawExtensions()
  ) throws(CodecError) -> Encoded {
    if form == .json { return Encoded(bytes: object.json, form: .json, issues: []) }
    guard let apiVersion = object["apiVersion"]?.string, let kind = object["kind"]?.string else {
      throw CodecError("the object has no apiVersion and kind")
    }
    let identity = GroupVersionKind(apiVersion: apiVersion, kind: kind)
    guard let type = Schema.kubernetes.type(identity), type.hasMessage else {
      throw CodecError("\(kind) of \(apiVersion) has no protobuf message; it is stored as JSON")
    }
    return try encode(object, as: type, kind: identity, rawExtensions: rawExtensions)
  }

  /// Encodes an object as kube-apiserver would store it: as protobuf if it is a built-in kind with a known message, or
  /// else as JSON. The object is converted to the storage version if possible.
  /// - Parameter creatorFields: precomputed `fieldsV1` JSON for the object's only `managedFields` entry.
  /// - Throws: if a value does not match its field's type.
  public static func encodeForStorage(
    _ object: Value, _ type: ResourceType, creatorFields: Bytes? = nil,
    rawExtensions: RawExtensions = RawExtensions()
  ) throws(CodecError) -> Encoded {
    let stored = StorageVersion.converted(object, to: type.storageVersion)
    guard type.isStoredAsProtobuf else { return try encode(stored, as: .json) }
    let kind = GroupVersionKind(apiVersion: stored["apiVersion"]?.string ?? "", kind: type.kind)
    if let schema = Schema.kubernetes.type(kind) {
      return schema.hasMessage
        ? try encode(
          stored, as: schema, kind: kind, creatorFields: creatorFields, rawExtensions: rawExtensions
        )
        : try encode(stored, as: .json)
    }
    // An unknown version is treated as the storage version if that has all of the object's fields.
    let same = GroupVersionKind(apiVersion: type.storageVersion, kind: type.kind)
    if let schema = Schema.kubernetes.type(same),
      let encoded = try? encode(stored, as: schema, kind: same), encoded.issues.isEmpty
    {
      return encoded
    }
    return try encode(object, as: .json)
  }

  private static func encode(
    _ object: Value, as type: SchemaType, kind: GroupVersionKind, creatorFields: Bytes? = nil,
    rawExtensions: RawExtensions = RawExtensions()
  ) throws(CodecError) -> Encoded {
    var encoder = MessageEncoder(creatorFields: creatorFields, rawExtensions: rawExtensions)
    let bytes = try encoder.envelope(object, as: type, kind: kind)
    return Encoded(bytes: bytes, form: .protobuf, issues: encoder.issues)
  }
}
