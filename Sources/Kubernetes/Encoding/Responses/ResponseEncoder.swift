public import APIMachinery
public import Documents
internal import Kinds
public import Primitives
internal import Requests
public import Serialization

/// Writes answers about the objects of one kind, in one version and one form.
///
/// Stored bytes go into answers as directly as they can: protobuf becomes JSON in one pass, and is passed on with its
/// revision where protobuf is wanted; the JSON of custom resources is passed on as well. Only what is stored in another
/// version than it is asked in is read as a value first.
public struct ResponseEncoder: Sendable {
  /// The kind.
  public let type: ResourceType
  /// The version that the objects are answered in, without its group.
  private let version: String
  /// The same with its group.
  public let apiVersion: String
  /// The form.
  public let form: ResponseFormat
  /// The place of the kind's type in the schema; nil for kinds that stored definitions make.
  public let typeIndex: Int?
  /// How the objects lie in the store; nil if they do not as protobuf.
  public let stored: StoredForm?
  /// The columns, if a table is asked for.
  let table: TableWriter?

  /// - Parameter version: the version that the path names.
  /// - Parameter now: seconds since 1970: tables say how old objects are.
  public init(_ type: ResourceType, version: String, form: ResponseFormat, now: Int64) {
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

  /// The answer that is one stored object.
  /// - Throws: if what is stored cannot be read.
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

  /// The answer that is a part of one stored object.
  /// - Parameter part: the one that the path names. Most are answered as the whole object.
  public func responseBody(_ record: StoredRecord, part: String?) throws(APIError) -> Bytes {
    guard part == "scale", let paths = type.scalePaths(in: version) else {
      return try responseBody(record)
    }
    return try responseBody(Scale.of(value(record), paths))
  }

  /// Appends the answer about one object as compact JSON: a table with one row, if that was asked for.
  /// - Parameter hasColumns: whether a table says its columns.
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

  /// Appends an object as compact JSON, in the shape that was asked for: for a table it is a row.
  /// - Parameter includesTypeMeta: whether it says its kind, if it is one of Kubernetes' own and is answered whole.
  func appendJSON(
    _ record: StoredRecord, includesTypeMeta: Bool, to output: inout Bytes
  ) throws(APIError) {
    switch form.shape {
    case .whole: try appendWhole(record, includesTypeMeta: includesTypeMeta, to: &output)
    case .metadata(let apiVersion), .metadataList(let apiVersion):
      try appendMetadata(record, apiVersion: apiVersion, to: &output)
    case .table(let apiVersion):
      output.append(contentsOf: #"{"cells":"#.utf8)
      try table?.appendCells(value(record), to: &output)
      output.append(contentsOf: #","object":"#.utf8)
      switch form.rowObject {
      case .none: output.append(contentsOf: "null".utf8)
      case .metadata: try appendMetadata(record, apiVersion: apiVersion, to: &output)
      case .whole: try appendWhole(record, includesTypeMeta: true, to: &output)
      }
      output.append(UInt8(ascii: "}"))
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
    var text = TextBuffer(capacity: record.value.count + 512)
    if type.defaultingSchema == nil,
      StoredJSON.appendObject(
        record.value, apiVersion: apiVersion, revision: record.modRevision, to: &text)
    {
      return text.append(to: &output)
    }
    output += try value(record).goJSON
  }

  /// Appends an object of one of Kubernetes' own kinds.
  /// - Parameter bytes: hold what is stored, from `offset` on.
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
        // The slow way can do more, or says what is wrong.
      }
    }
    ValueJSON.appendObject(
      try value(record), typeIndex, includesTypeMeta: includesTypeMeta, to: &json.text)
  }

  /// Appends objects of a list as compact JSON, in the shape that was asked for, with commas between them.
  func appendItems(_ records: [StoredRecord], to output: inout Bytes) throws(APIError) {
    guard form.shape == .whole, let typeIndex else {
      for (index, record) in records.enumerated() {
        if index > 0 { output.append(UInt8(ascii: ",")) }
        try appendJSON(record, includesTypeMeta: false, to: &output)
      }
      return
    }
    // All in one piece, so that parts can be found that several have.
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
    _ record: StoredRecord, apiVersion: String, to output: inout Bytes
  ) throws(APIError) {
    output.append(
      contentsOf: #"{"kind":"PartialObjectMetadata","apiVersion":"\#(apiVersion)","metadata":"#.utf8
    )
    var json = MessageJSON(capacity: record.value.count + 512)
    try appendMetadata(record, to: &json)
    json.text.append(to: &output)
    output.append(UInt8(ascii: "}"))
  }

  private func appendMetadata(
    _ record: StoredRecord, to json: inout MessageJSON
  ) throws(APIError) {
    if let message = stored.flatMap({ StoredMessage(record.value, $0) }),
      case .bytes(let range)? = try? message.field(1, in: message.content)
    {
      do throws(TranscodingError) {
        return try json.appendMetadata(
          record.value.span, in: range, revision: record.modRevision)
      } catch {
        // As with whole objects.
      }
    }
    ValueJSON.appendObject(
      try value(record)["metadata"] ?? .emptyObject, ResponseLayout.metadataType,
      includesTypeMeta: false, to: &json.text)
  }

  /// The object of a record in the version that was asked for, with its revision, and with what its definition has come to
  /// say since it was written.
  public func value(_ record: StoredRecord) throws(APIError) -> Value {
    let object = try record.object(type, in: apiVersion)
    return type.defaultingSchema.map { ObjectDefaults.defaulted(object, $0) } ?? object
  }
}
