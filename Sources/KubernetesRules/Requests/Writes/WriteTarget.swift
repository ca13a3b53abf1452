public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonSerialization

/// The object that a write request addresses, and its conversion to and from the stored form.
public struct WriteTarget: Sendable {
  /// The fields that are constant during a request. They share one box, so that copying a target costs one retain.
  private final class Frame: Sendable {
    let type: ResourceType
    let version: ByteString
    let kinds: ResourceTable
    let options: WriteOptions
    let apiVersion: ByteString
    let schema: SchemaType?

    init(
      _ type: ResourceType, _ version: ByteString, _ kinds: ResourceTable, _ options: WriteOptions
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
  /// The object's namespace; nil for cluster-scoped resources.
  public var namespace: ByteString?
  public var name: ByteString
  public var stamp: RequestStamp
  /// The webhook conversions of the current plan, if the kind has a conversion webhook.
  public var conversions: PlannedConversions?
  /// Whether the object is written in its currently stored version instead of the storage version.
  public var keepsVersion = false
  /// Whether `managedFields` is removed, because the object is too large with it.
  public var dropsManagedFields = false
  /// Whether the request came to `bindings`, which admission tells apart from `pods/binding`.
  public var isLegacyBinding = false
  /// The raw extensions of the request body and of the stored object.
  public var rawExtensions = RawExtensions()

  public init(
    type: ResourceType, version: ByteString, namespace: ByteString?, name: ByteString,
    kinds: ResourceTable,
    options: WriteOptions, stamp: RequestStamp
  ) {
    frame = Frame(type, version, kinds, options)
    self.namespace = namespace
    self.name = name
    self.stamp = stamp
  }

  public var type: ResourceType { frame.type }
  /// The API version in the request's path.
  public var version: ByteString { frame.version }
  public var apiVersion: ByteString { frame.apiVersion }

  /// The schema of the request's version; nil if it has none.
  public var schema: SchemaType? { frame.schema }
  public var kinds: ResourceTable {
    get { frame.kinds }
    set { frame = Frame(frame.type, frame.version, newValue, frame.options) }
  }
  public var options: WriteOptions {
    get { frame.options }
    set { frame = Frame(frame.type, frame.version, frame.kinds, newValue) }
  }

  public var key: Bytes { type.key(namespace: namespace, name: name) }

  /// The time of the request, as a timestamp string.
  public var time: Value { .string(Timestamp.text(stamp.seconds)) }

  /// Checks a precondition against the stored object, and throws `Conflict` if it fails.
  /// - Parameter name: the precondition's name in the message.
  /// - Parameter wanted: the required value; empty if the request has no such precondition.
  public func check(_ name: ByteString, _ wanted: ByteString, _ found: ByteString) throws(APIError)
  {
    if wanted.isEmpty || wanted == found { return }
    throw .conflict(
      type, self.name,
      "StorageError: invalid object, Code: 4, Key: \(ByteString(decoding: key)), "
        + "ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: \(name) in precondition: "
        + "\(wanted), \(name) in object meta: \(found)")
  }

  /// Checks that an object's namespace, if set, matches the one in the URL path.
  package func checkNamespace(of object: Value) throws(APIError) {
    let written = object.string("metadata", "namespace")
    guard type.isNamespaced, !written.isEmpty, written != namespace else { return }
    throw .badRequest(
      "the namespace of the provided object does not match the namespace sent on the request")
  }

  // MARK: The stored form

  /// Returns a target in the record's stored version, so that a write of only metadata needs no conversion webhook.
  public func keepingVersion(of record: StoredRecord?) -> WriteTarget {
    guard type.conversion != nil, let record,
      let apiVersion = StoredValue(record.value).object?["apiVersion"]?.string,
      apiVersion.hasPrefix("\(type.group)/")
    else { return self }
    var target = WriteTarget(
      type: type, version: ByteString(apiVersion.dropFirst(type.group.count + 1)),
      namespace: namespace, name: name, kinds: kinds, options: options, stamp: stamp)
    target.conversions = conversions
    target.keepsVersion = true
    return target
  }

  public func converted(_ object: Value, to apiVersion: ByteString) throws(APIError) -> Value {
    try type.converted(object, to: apiVersion, by: conversions)
  }

  /// Decodes a record, converts it to the request's version, and applies the defaults.
  /// - Parameter stored: the record's value, if the caller has already decoded it.
  public func read(
    _ record: StoredRecord, readAs stored: StoredValue? = nil
  ) throws(APIError) -> Value {
    let object = try record.object(type, in: apiVersion, by: conversions, readAs: stored)
    guard object["apiVersion"]?.string == apiVersion else {
      throw .internalError("the stored object has no form in the version \(apiVersion)")
    }
    return completed(object, isStored: true)
  }

  /// Defaults and normalizes an object of a built-in kind. Of a custom resource, which is defaulted only when it is
  /// decoded, it normalizes the metadata.
  /// - Parameter old: a completed object. The fields that share its storage are skipped.
  public func completed(_ object: Value, isStored: Bool = false, replacing old: Value? = nil)
    -> Value
  {
    guard let schema else { return object }
    return schema.isCustom
      ? ObjectDefaults.normalized(object, schema)
      : ObjectDefaults.defaulted(object, schema, replacing: old, isCharged: !isStored)
  }

  /// Prunes and defaults a custom resource that a client or a webhook has sent. Other objects are unchanged.
  public func decoded(_ object: Value) -> Value {
    guard let schema, schema.isCustom else { return object }
    return ObjectDefaults.defaulted(object, schema)
  }

  /// Encodes an object for storage.
  /// - Parameter old: the record that is replaced; nil on create.
  public func stored(_ object: Value, replacing old: StoredRecord? = nil) throws(APIError) -> Bytes
  {
    try stored(object, losing: old.map { StoredValue($0.value).issues } ?? [])
  }

  /// Encodes an object for storage. Throws if `issues` lists fields of the old record that could not be decoded.
  /// - Parameter fields: the creator's `fieldsV1`, if the object's managedFields entry omits it.
  public func stored(
    _ object: Value, losing issues: [FieldIssue], ownedBy fields: Bytes? = nil
  ) throws(APIError) -> Bytes {
    try checkLoss(of: issues, in: object)
    let bare =
      object[path: "metadata", "resourceVersion"] == nil
      ? object : object.withMetadata { $0["resourceVersion"] = nil }
    let object = try keepsVersion ? bare : converted(bare, to: type.storageVersion)
    if !type.isStoredAsProtobuf, !DocumentLimits().allow(object) {
      let limits = DocumentLimits()
      throw .tooLarge(
        "with its defaults and managedFields, the object has more than \(limits.depth) levels or "
          + "\(limits.nodes) values")
    }
    let encoded: ObjectCodec.Encoded
    do throws(CodecError) {
      encoded =
        try type.isCustom
        ? ObjectCodec.encode(object, as: .json)
        : ObjectCodec.encodeForStorage(
          object, type, creatorFields: fields, rawExtensions: rawExtensions)
    } catch {
      throw .internalError("the object cannot be stored: \(error)")
    }
    if let issue = encoded.issues.first {
      throw .internalError("the object cannot be stored: \(issue)")
    }
    return encoded.bytes
  }

  /// Throws if storing an object would lose fields that could not be decoded, unless its deletion must be able to finish.
  public func checkLoss(of issues: [FieldIssue], in object: Value) throws(APIError) {
    guard let issue = issues.first, object[path: "metadata", "deletionTimestamp"] == nil else {
      return
    }
    throw .internalError("the stored object has a part that is not known, and would lose: \(issue)")
  }

  /// Returns whether an object equals the already defaulted `other`, before or after defaulting.
  public func isSame(_ object: Value, _ other: Value) -> Bool {
    if object == other { return true }
    return schema.map { ObjectDefaults.defaulted(object, $0, isCharged: true) == other } ?? false
  }

  // MARK: Responses

  /// Returns the object as a subresource presents it: a `Scale` for `scale`, otherwise the whole object.
  public func view(_ subresource: ByteString?, of object: Value) -> Value {
    let paths = subresource == "scale" ? type.scalePaths(in: version) : nil
    return paths.map { Scale.of(object, $0) } ?? inResponseForm(object)
  }

  /// Returns the object with the fields that responses never omit.
  public func inResponseForm(_ object: Value) -> Value {
    responseSchema.map { ResponseForm.completed(object, $0) } ?? object
  }

  /// The schema that lists the fields which responses never omit; nil for kinds that are stored as JSON.
  public var responseSchema: SchemaType? { type.isStoredAsProtobuf ? schema : nil }

  /// Returns the `Invalid` error for an object that failed validation.
  public func invalid(_ errors: [FieldError], _ object: Value? = nil) -> APIError {

    .invalid(
      group: type.strategy.traits.errorGroup ?? type.group, kind: type.kind,
      name: object?.string("metadata", "name") ?? name, errors)
  }
}
