public import APIMachinery
public import Documents
internal import Kinds
public import Primitives
public import Serialization

/// Which object a request is about, in which version, and how it lies in the store.
public struct WriteTarget: Sendable {
  /// What stays the same while a request is worked on: the target is handed on again and again, and counts one reference for
  /// all of it.
  private final class Frame: Sendable {
    let type: ResourceType
    let version: String
    let kinds: ResourceTable
    let options: WriteOptions
    let apiVersion: String
    let schema: SchemaType?

    init(
      _ type: ResourceType, _ version: String, _ kinds: ResourceTable, _ options: WriteOptions
    ) {
      self.type = type
      self.version = version
      self.kinds = kinds
      self.options = options
      apiVersion = type.apiVersion(version)
      schema = StorageVersion.schema(of: type, apiVersion, in: kinds.schema)
    }
  }

  private var frame: Frame
  /// The namespace; nil for kinds of the cluster.
  public var namespace: String?
  /// The name.
  public var name: String
  /// When it happens.
  public var stamp: RequestStamp
  /// How the plan gets objects into other versions, if a webhook does that.
  public var conversions: PlannedConversions?
  /// Whether the object stays in the version that it lies in.
  public var keepsVersion = false

  public init(
    type: ResourceType, version: String, namespace: String?, name: String, kinds: ResourceTable,
    options: WriteOptions, stamp: RequestStamp
  ) {
    frame = Frame(type, version, kinds, options)
    self.namespace = namespace
    self.name = name
    self.stamp = stamp
  }

  /// The kind.
  public var type: ResourceType { frame.type }
  /// The version that the request speaks.
  public var version: String { frame.version }
  /// The same as objects write it.
  public var apiVersion: String { frame.apiVersion }

  /// What objects of the version are made of; nil if nobody knows.
  public var schema: SchemaType? { frame.schema }
  /// The kinds that are known.
  public var kinds: ResourceTable {
    get { frame.kinds }
    set { frame = Frame(frame.type, frame.version, newValue, frame.options) }
  }
  /// What the request says beside the object.
  public var options: WriteOptions {
    get { frame.options }
    set { frame = Frame(frame.type, frame.version, frame.kinds, newValue) }
  }

  /// The object's key.
  public var key: Bytes { type.key(namespace: namespace, name: name) }

  /// The time, as objects write it.
  public var time: Value { .string(Timestamp.text(stamp.seconds)) }

  /// Holds what a request knows of the object against the object.
  /// - Parameter name: what is compared.
  /// - Parameter wanted: what the request says; empty: nothing.
  public func check(_ name: String, _ wanted: String, _ found: String) throws(APIError) {
    if wanted.isEmpty || wanted == found { return }
    throw .conflict(
      type, self.name,
      "StorageError: invalid object, Code: 4, Key: \(String(decoding: key, as: UTF8.self)), "
        + "ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: \(name) in precondition: "
        + "\(wanted), \(name) in object meta: \(found)")
  }

  // MARK: The stored form

  /// The same for whoever changes no more than metadata: in the version that a record is in, so that no webhook has to
  /// convert the object.
  public func keepingVersion(of record: StoredRecord?) -> WriteTarget {
    guard type.conversion != nil, let record,
      let apiVersion = StoredValue(record.value).object?["apiVersion"]?.text,
      apiVersion.hasPrefix("\(type.group)/")
    else { return self }
    var target = WriteTarget(
      type: type, version: String(apiVersion.dropFirst(type.group.count + 1)),
      namespace: namespace, name: name, kinds: kinds, options: options, stamp: stamp)
    target.conversions = conversions
    target.keepsVersion = true
    return target
  }

  /// An object in another version.
  public func converted(_ object: Value, to apiVersion: String) throws(APIError) -> Value {
    try type.converted(object, to: apiVersion, by: conversions)
  }

  /// The object in a record, in the request's version and with its defaults.
  /// - Parameter stored: what the record's value was read as, if it has been read.
  public func read(
    _ record: StoredRecord, readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    let object = try record.object(type, in: apiVersion, by: conversions, readAs: stored)
    guard object["apiVersion"]?.text == apiVersion else {
      throw .internalError("the stored object has no form in the version \(apiVersion)")
    }
    return schema.map { ObjectDefaults.defaulted(object, $0) } ?? object
  }

  /// An object as it is to lie in the store.
  /// - Parameter old: the record that it replaces; nil if it is new.
  public func stored(_ object: Value, replacing old: StoredRecord? = nil) throws(APIError) -> Bytes
  {
    try stored(object, losing: old.map { StoredValue($0.value).issues } ?? [])
  }

  /// - Parameter issues: what could not be read of the object that it replaces.
  /// - Parameter fields: those of the creator, if the object's own entry does not name them.
  public func stored(
    _ object: Value, losing issues: [FieldIssue], ownedBy fields: Bytes? = nil
  ) throws(APIError) -> Bytes {
    if let issue = issues.first {
      throw .internalError(
        "the stored object has a part that is not known, and would lose: \(issue)")
    }
    let bare =
      object[path: "metadata", "resourceVersion"] == nil
      ? object : object.withMetadata { $0["resourceVersion"] = nil }
    let object = try keepsVersion ? bare : converted(bare, to: type.storageVersion)
    let encoded: ObjectCodec.Encoded
    do throws(CodecError) {
      encoded =
        try type.isCustom
        ? ObjectCodec.encode(object, as: .json)
        : ObjectCodec.encodeForStorage(object, type, creatorFields: fields)
    } catch {
      throw .internalError("the object cannot be stored: \(error)")
    }
    if let issue = encoded.issues.first {
      throw .internalError("the object cannot be stored: \(issue)")
    }
    return encoded.bytes
  }

  /// Whether an object says what another one says, which has its defaults.
  public func isSame(_ object: Value, _ other: Value) -> Bool {
    if object.isIdentical(to: other) { return true }
    return schema.map { ObjectDefaults.defaulted(object, $0).isIdentical(to: other) } ?? false
  }

  // MARK: Ownership

  /// What a request's path shows of an object.
  /// - Parameter subresource: the part that it names; nil for the object as a whole.
  public func view(_ subresource: String?, of object: Value) -> Value {
    let paths = subresource == "scale" ? type.scalePaths(in: version) : nil
    return paths.map { Scale.of(object, $0) } ?? inResponseForm(object)
  }

  /// An object as it is answered: with the fields that an answer always has.
  public func inResponseForm(_ object: Value) -> Value {
    responseSchema.map { ResponseForm.completed(object, $0) } ?? object
  }

  /// The type whose objects have such fields; nil if there are none.
  public var responseSchema: SchemaType? { type.isStoredAsProtobuf ? schema : nil }

  /// The object is refused for what is wrong with its fields.
  public func invalid(_ errors: [FieldError], _ object: Value? = nil) -> APIError {

    .invalid(
      group: type.strategy.errorGroup ?? type.group, kind: type.kind,
      name: object?.text("metadata", "name") ?? name, errors)
  }
}
