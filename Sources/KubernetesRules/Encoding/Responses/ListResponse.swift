public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonRequests
public import KeelsonSerialization

/// The `ListMeta` of a list response.
public struct ListPage: Hashable, Sendable {
  /// The revision at which the list was read.
  public var revision: Revision
  /// The continue token; nil on the last page.
  public var next: ContinueToken?
  /// `remainingItemCount`; nil if it is unknown.
  public var remaining: Int64?

  public init(revision: Revision, next: ContinueToken? = nil, remaining: Int64? = nil) {
    self.revision = revision
    self.next = next
    self.remaining = remaining
  }
}

/// Encodes a list incrementally. The caller can send and clear the output buffer between calls.
public struct ListResponse: Sendable {
  private let writer: ResponseEncoder
  private let page: ListPage
  private var isEmpty = true

  /// Appends the start of the list.
  /// - Parameter itemByteCount: the sum of `itemByteCount(of:)` for all items. Only protobuf needs it, for its length
  ///   prefix.
  public init(
    _ writer: ResponseEncoder, _ page: ListPage, itemByteCount: Int = 0, to output: inout Bytes
  ) {
    self.writer = writer
    self.page = page
    switch writer.form.encoding {
    case .json:
      append(writer.listHead(page), to: &output)
    case .yaml: output.append(contentsOf: "apiVersion: \(writer.listKind.apiVersion)\nitems:".utf8)
    case .protobuf:
      let metadata = page.message
      ProtobufEnvelope.append(
        writer.listKind, count: metadata.count + itemByteCount, to: &output)
      output.append(contentsOf: metadata)
    }
  }

  /// Appends an incomplete JSON document, and indents it if pretty output was requested.
  private func append(_ json: Bytes, to output: inout Bytes) {
    guard writer.form.isPretty else {
      output.append(contentsOf: json)
      return
    }
    var indentation = JSONIndentation()
    indentation.append(json[...], to: &output)
  }

  /// Returns the encoded size of an item in a protobuf list, or zero for other encodings.
  public static func itemByteCount(
    of record: StoredRecord, _ writer: ResponseEncoder
  ) throws(APIError) -> Int {
    writer.form.encoding == .protobuf ? try writer.message(record).parts.itemCount : 0
  }

  /// Returns the encoded size of an item whose stored protobuf can be passed through, or nil if it cannot.
  public static func itemByteCount(
    of value: Span<UInt8>, at revision: Revision, _ writer: ResponseEncoder
  ) -> Int? {
    writer.parts(of: value, at: revision)?.itemCount
  }

  /// Appends items. If a record cannot be decoded, it throws and appends nothing.
  public mutating func append(
    _ records: [StoredRecord], to output: inout Bytes
  ) throws(APIError) {
    if records.isEmpty { return }
    let (start, wasEmpty) = (output.count, isEmpty)
    do throws(APIError) {
      if writer.form.encoding == .json, !writer.form.isPretty {
        if !isEmpty { output.append(UInt8(ascii: ",")) }
        try writer.appendItems(records, to: &output)
        isEmpty = false
      } else {
        for record in records { try append(record, to: &output) }
      }
    } catch {
      output.removeLast(output.count - start)
      isEmpty = wasEmpty
      throw error
    }
  }

  /// Appends a row that an encoder with the same `rowVariant` has encoded.
  package mutating func append(_ row: TableRow, to output: inout Bytes) {
    guard let table = writer.table else { fatalError("only a table has rows") }
    if !isEmpty {
      output.append(UInt8(ascii: ","))
    }
    row.append(in: table.context, to: &output)
    isEmpty = false
  }

  private mutating func append(
    _ record: StoredRecord, to output: inout Bytes
  ) throws(APIError) {
    if writer.form.encoding == .protobuf {
      try writer.appendItem(record, to: &output)
    } else {
      var item: Bytes = []
      try writer.appendJSON(record, includesTypeMeta: false, to: &item)
      if writer.form.encoding == .yaml {
        Self.appendYAML(item, to: &output)
      } else {
        output.append(contentsOf: (isEmpty ? "\n    " : ",\n    ").utf8)
        var indentation = JSONIndentation(depth: 2)
        indentation.append(item[...], to: &output)
      }
    }
    isEmpty = false
  }

  /// Appends a JSON item as an element of a YAML sequence.
  private static func appendYAML(_ item: Bytes, to output: inout Bytes) {
    let lines = ResponseFormat.yaml(item).split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    for (index, line) in lines.dropLast().enumerated() {
      output.append(UInt8(ascii: "\n"))
      if !line.isEmpty { output.append(contentsOf: (index == 0 ? "- " : "  ").utf8) }
      output.append(contentsOf: line)
    }
  }

  public func end(to output: inout Bytes) {
    switch writer.form.encoding {
    case .json:
      let tail = writer.listTail(page)
      if writer.form.isPretty {
        if !isEmpty { output.append(contentsOf: "\n  ".utf8) }
        output.append(UInt8(ascii: "]"))
        // The closing bracket is already written. The rest of the tail is indented at the top level.
        var indentation = JSONIndentation(depth: 1)
        indentation.append(tail.dropFirst(), to: &output)
      } else {
        output.append(contentsOf: tail)
        output.append(UInt8(ascii: "\n"))
      }
    case .yaml:
      if isEmpty { output.append(contentsOf: " []".utf8) }
      let metadata = (try? Value(json: page.json(isCustom: writer.type.isCustom))) ?? .emptyObject
      let rest = Value.object(["kind": .string(writer.listKind.kind), "metadata": metadata])
      output.append(contentsOf: ("\n" + rest.yaml).utf8)
    case .protobuf: ProtobufEnvelope.appendEnd(to: &output)
    }
  }
}

extension ResponseEncoder {
  /// The kind of the list in the requested shape.
  var listKind: GroupVersionKind {
    switch form.shape {
    case .whole: GroupVersionKind(apiVersion: apiVersion, kind: type.listKind)
    case .metadata(let apiVersion), .metadataList(let apiVersion):
      GroupVersionKind(apiVersion: apiVersion, kind: "PartialObjectMetadataList")
    case .table(let apiVersion): GroupVersionKind(apiVersion: apiVersion, kind: "Table")
    }
  }

  /// Whether the list's members are sorted by name, as kube-apiserver writes lists of custom resources.
  private var isSorted: Bool { type.isCustom && form.shape == .whole }

  /// Returns the JSON before the first item.
  fileprivate func listHead(_ page: ListPage) -> Bytes {
    let kind = listKind
    if isSorted { return Bytes(#"{"apiVersion":"\#(kind.apiVersion)","items":["#.utf8) }
    return Bytes(#"{"kind":"\#(kind.kind)","apiVersion":"\#(kind.apiVersion)","metadata":"#.utf8)
      + page.json(isCustom: false)
      + (table.map { Bytes(#","columnDefinitions":"#.utf8) + $0.definitions } ?? [])
      + Bytes((table == nil ? #","items":["# : #","rows":["#).utf8)
  }

  /// Returns the JSON after the last item.
  fileprivate func listTail(_ page: ListPage) -> Bytes {
    guard isSorted else { return Bytes("]}".utf8) }
    return Bytes(#"],"kind":"\#(listKind.kind)","metadata":"#.utf8) + page.json(isCustom: true)
      + [UInt8(ascii: "}")]
  }
}

extension ListPage {
  /// Returns the list metadata as JSON.
  /// - Parameter isCustom: whether to sort the members and always include `continue`, as for custom resources.
  func json(isCustom: Bool) -> Bytes {
    let token = next.map { #""continue":"\#($0.text)""# }
    let count = remaining.map { #""remainingItemCount":\#($0)"# }
    let version = #""resourceVersion":"\#(revision)""#
    let members =
      isCustom ? [token ?? #""continue":"""#, count, version] : [version, token, count]
    return Bytes("{\(members.compactMap(\.self).joined(separator: ","))}".utf8)
  }

  /// The list metadata as protobuf field 1.
  var message: Bytes {
    var metadata: Bytes = []
    ProtobufEnvelope.appendField(1, EmptyCollection(), to: &metadata)
    ProtobufEnvelope.appendField(2, revision.description.utf8, to: &metadata)
    ProtobufEnvelope.appendField(3, (next?.text ?? "").utf8, to: &metadata)
    if let remaining {
      metadata.append(4 << 3)
      metadata.appendVarint(UInt64(bitPattern: remaining))
    }
    var field: Bytes = []
    ProtobufEnvelope.appendField(1, metadata, to: &field)
    return field
  }
}
