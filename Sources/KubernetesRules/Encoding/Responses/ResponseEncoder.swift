public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// Encodes responses for one resource, API version and format.
///
/// It avoids decoding where it can. Stored protobuf is transcoded directly to JSON, or passed through with
/// `resourceVersion` set. The JSON of custom resources is passed through too. Version conversion and table cells need a
/// decoded value.
public struct ResponseEncoder: Sendable {
  public let type: ResourceType
  /// The requested version, without the group.
  private let version: ByteString
  /// The requested group and version.
  public let apiVersion: ByteString
  public let form: ResponseFormat
  /// The index of the kind's type in the schema; nil for custom resources.
  public let typeIndex: Int?
  /// The kind's protobuf storage format; nil if it is not stored as protobuf.
  public let stored: StoredForm?
  /// The writer of `Table` responses; nil unless the client requested a table.
  let table: TableWriter?

  /// What scans of custom resources have found. A full cache takes 3 MiB, and is cleared.
  private static let scanned = ResultCache<StoredJSON.Edits?>(countMax: 49_152)

  /// Creates an encoder for the version in the request path. `now` is the Unix time for the ages in tables.
  public init(_ type: ResourceType, version: ByteString, form: ResponseFormat, now: Int64) {
    self.type = type
    self.version = version
    self.form = form
    if case .table = form.shape {
      table = TableWriter(type, version: version, now: now)
    } else {
      table = nil
    }
    apiVersion = type.apiVersion(version)
    stored = StoredForm(type)
    if type.isCustom {
      typeIndex = nil
    } else if apiVersion == type.storageVersion {
      typeIndex = type.storageSchema?.builtInIndex
    } else {
      typeIndex = Schema.kubernetes.type(apiVersion: apiVersion, kind: type.kind)?.builtInIndex
    }
  }

  /// Whether a response only copies or transcodes the kind's stored protobuf.
  package var copiesStoredBytes: Bool {
    stored != nil && type.isStoredAsProtobuf && stored?.typeIndex == typeIndex && table == nil
      && form.encoding != .yaml && !form.isPretty
  }

  /// Encodes the response for one stored object, and throws if it cannot be decoded.
  public func responseBody(_ record: StoredRecord) throws(APIError) -> Bytes {
    var output: Bytes = []
    switch form.encoding {
    case .protobuf: try appendProtobuf(record, to: &output)
    case .json, .yaml:
      output.reserveCapacity(4 * record.value.count)
      try appendResponse(record, hasColumns: true, to: &output)
      form.finish(&output)
    }
    return output
  }

  /// Encodes the response for the subresource `part` of a stored object. Only `scale` differs from the whole object.
  public func responseBody(_ record: StoredRecord, part: ByteString?) throws(APIError) -> Bytes {
    guard part == "scale", let paths = type.scalePaths(in: version) else {
      return try responseBody(record)
    }
    return try responseBody(Scale.of(value(record), paths))
  }

  /// Appends one object as compact JSON, or as a table with one row if the client requested a table.
  /// - Parameter hasColumns: whether to include the table's column definitions.
  func appendResponse(
    _ record: StoredRecord, hasColumns: Bool, to output: inout Bytes
  ) throws(APIError) {
    guard let table else { return try appendJSON(record, includesTypeMeta: true, to: &output) }
    output.append(
      contentsOf: #"{"kind":"Table","apiVersion":"\#(listKind.apiVersion)","metadata":"#.utf8)
    output.append(contentsOf: ListPage(revision: record.modRevision).json(isCustom: false))
    output.append(contentsOf: #","columnDefinitions":"#.utf8)
    output.append(contentsOf: hasColumns ? table.definitions : Bytes("null".utf8))
    output.append(contentsOf: #","rows":["#.utf8)
    try appendJSON(record, includesTypeMeta: true, to: &output)
    output.append(contentsOf: "]}".utf8)
  }

  /// Appends an object as compact JSON in the requested shape. For a table, that is one row.
  /// - Parameter includesTypeMeta: whether a whole object of a built-in kind gets `kind` and `apiVersion`.
  func appendJSON(
    _ record: StoredRecord, includesTypeMeta: Bool, to output: inout Bytes
  ) throws(APIError) {
    switch form.shape {
    case .whole: try appendWhole(record, includesTypeMeta: includesTypeMeta, to: &output)
    case .metadata(let apiVersion), .metadataList(let apiVersion):
      try appendMetadata(record, apiVersion: apiVersion, to: &output)
    case .table: try appendRow(record, to: &output)
    }
  }

  func appendWhole(
    _ record: StoredRecord, includesTypeMeta: Bool, to output: inout Bytes
  ) throws(APIError) {
    if let typeIndex {
      var json = MessageJSON(capacity: 2 * record.value.count + 512)
      try append(
        record, record.value.span, typeIndex, includesTypeMeta: includesTypeMeta, to: &json)
      return json.text.append(to: &output)
    }
    guard let edits = edits(of: record) else {
      return output.append(contentsOf: try value(record).goJSON)
    }
    var text = TextBuffer(capacity: record.value.count + 512)
    StoredJSON.appendObject(
      record.value, edits, apiVersion: apiVersion, revision: record.modRevision, to: &text)
    text.append(to: &output)
  }

  /// Returns nil if a custom resource must be decoded. Only the first read of a revision under a CRD scans it.
  private func edits(of record: StoredRecord) -> StoredJSON.Edits? {
    var inputs = Hasher(record)
    inputs.combine(type.specDigest)
    inputs.combine(apiVersion)
    // A conversion webhook need not return the same bytes each time.
    inputs.combine(record.value.count)
    inputs.combine(CRC32C.checksum(record.value))
    return Self.scanned.result(for: inputs) {
      scanIfServable(record.value).flatMap { StoredJSON.edits(of: record.value, scanned: $0) }
    }
  }

  /// Scans a custom resource, and returns nil if reading changes it. With a webhook, the caller has normalized it.
  private func scanIfServable(_ json: Bytes) -> JSONScanner? {
    if type.conversion == nil { return type.scanNormalized(stored: json, in: apiVersion) }
    guard version(of: json) == apiVersion else { return nil }
    var scanner = JSONScanner(json, in: json.indices)
    return scanner.skipValue() ? scanner : nil
  }

  /// Appends an object of a built-in kind.
  /// - Parameter bytes: a buffer that contains the record's value at `offset`.
  private func append(
    _ record: StoredRecord, _ bytes: Span<UInt8>, from offset: Int = 0, _ typeIndex: Int,
    includesTypeMeta: Bool, to json: inout MessageJSON
  ) throws(APIError) {
    if let stored, stored.typeIndex == typeIndex,
      let content = stored.content(of: record.value.span)
    {
      do throws(TranscodingError) {
        return try json.append(
          typeIndex, bytes, in: offset + content.lowerBound..<offset + content.upperBound,
          revision: record.modRevision, includesTypeMeta: includesTypeMeta)
      } catch {
        // Fall back to the slow path, which handles more input and reports errors.
      }
    }
    ValueJSON.appendObject(
      try value(record), typeIndex, includesTypeMeta: includesTypeMeta, to: &json.text)
  }

  /// Appends list items as compact JSON in the requested shape, separated by commas.
  func appendItems(_ records: [StoredRecord], to output: inout Bytes) throws(APIError) {
    guard form.shape == .whole, let typeIndex else {
      for (index, record) in records.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        try appendJSON(record, includesTypeMeta: false, to: &output)
      }
      return
    }
    // The message cache needs all objects in one buffer to find the nested messages that they share.
    var bytes: Bytes = []
    bytes.reserveCapacity(records.reduce(0) { $0 + $1.value.count })
    for record in records { bytes += record.value }
    var json = MessageJSON(capacity: 2 * bytes.count + 512, isList: true)
    var offset = 0
    for (index, record) in records.enumerated() {
      if index > 0 { json.text.append(UInt8(ascii: ",")) }
      try append(record, bytes.span, from: offset, typeIndex, includesTypeMeta: false, to: &json)
      offset += record.value.count
    }
    json.text.append(to: &output)
  }

  func appendMetadata(
    _ record: StoredRecord, apiVersion: ByteString, to output: inout Bytes
  ) throws(APIError) {
    output.append(
      contentsOf: #"{"kind":"PartialObjectMetadata","apiVersion":"\#(apiVersion)","metadata":"#.utf8
    )
    var json = MessageJSON(capacity: min(record.value.count, 16_384) + 512)
    try appendMetadata(record, to: &json)
    json.text.append(to: &output)
    output.append(UInt8(ascii: "}"))
  }

  private func appendMetadata(
    _ record: StoredRecord, to json: inout MessageJSON
  ) throws(APIError) {
    if let (bytes, content) = metadataMessage(record),
      let range = try? bytes.span.payload(1, in: content)
    {
      do throws(TranscodingError) {
        return try json.appendMetadata(bytes.span, in: range, revision: record.modRevision)
      } catch {
        // Fall back to the slow path.
      }
    }
    ValueJSON.appendObject(
      try value(record)["metadata"] ?? .emptyObject, ResponseLayout.metadataType,
      includesTypeMeta: false, to: &json.text)
  }

  /// Decodes a record in the requested version, with `resourceVersion` set and its CRD's current schema applied.
  public func value(_ record: StoredRecord) throws(APIError) -> Value {
    try record.object(type, in: version(of: record.value))
  }

  /// An object that its webhook has not converted keeps its version, because it has that schema.
  private func version(of stored: Bytes) -> ByteString {
    type.conversion == nil ? apiVersion : ResourceType.apiVersion(ofStored: stored) ?? apiVersion
  }
}
