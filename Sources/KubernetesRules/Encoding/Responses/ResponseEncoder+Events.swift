public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests
public import KeelsonSerialization

/// The type of a watch event.
public enum ChangeKind: ByteString, Hashable, Sendable {
  /// The object was created, or now matches the selector.
  case added = "ADDED"
  case modified = "MODIFIED"
  /// The object was deleted, or no longer matches the selector. The event has its last state.
  case deleted = "DELETED"
  /// Reports the revision that the watch has reached.
  case bookmark = "BOOKMARK"
  /// Ends the watch. The event's object is a `Status`.
  case error = "ERROR"
}

extension ResponseEncoder {
  /// Appends a watch event.
  /// - Parameter isFirst: whether it is the first event. For tables, only that one has the column definitions.
  public func appendEvent(
    _ kind: ChangeKind, _ record: StoredRecord, isFirst: Bool, to output: inout Bytes
  ) throws(APIError) {
    if form.encoding == .protobuf {
      return try appendProtobuf(record, to: &output) { appendFrame(kind, count: $0, to: &$1) }
    }
    let start = output.count
    appendFrame(kind, count: 0, to: &output)
    do throws(APIError) { try appendResponse(record, hasColumns: isFirst, to: &output) } catch {
      output.removeLast(output.count - start)
      throw error
    }
    output.append(contentsOf: "}\n".utf8)
  }

  /// Appends a bookmark event.
  /// - Parameter marksInitialEvents: whether the bookmark marks the end of the initial events.
  public func appendBookmark(
    revision: Revision, marksInitialEvents: Bool = false, to output: inout Bytes
  ) {
    var metadata: Value.Object = ["resourceVersion": .string("\(revision)")]
    if marksInitialEvents {
      metadata["annotations"] = .object(["k8s.io/initial-events-end": "true"])
    }
    var object: Value.Object = ["metadata": .object(metadata)]
    // The object is otherwise empty, but kube-apiserver does not omit `spec.replicas`.
    if type.subresources.contains("scale"), !type.isCustom {
      object["spec"] = .object(["replicas": 0])
    }
    object["apiVersion"] = .string(apiVersion)
    object["kind"] = .string(type.kind)
    // A client that requested metadata or tables may be unable to decode other kinds.
    if form.shape != .whole,
      let value = try? ObjectCodec.encodeForStorage(.object(object), type).bytes,
      (try? appendEvent(
        .bookmark, StoredRecord(key: [], value: value, modRevision: revision), isFirst: false,
        to: &output)) != nil
    {
      return
    }
    appendEvent(.bookmark, encoded(.object(object)), to: &output)
  }

  /// Appends the error event that ends a watch.
  public func appendError(_ error: APIError, to output: inout Bytes) {
    var form = ResponseFormat(form.encoding)
    form.isPretty = false
    var status = error.responseBody(form)
    if form.encoding == .json { status.removeLast() }
    appendEvent(.error, status, to: &output)
  }

  /// Encodes an object that does not come from the store.
  private func encoded(_ object: Value) -> Bytes {
    if form.encoding == .protobuf {
      return (try? ObjectCodec.encode(object, as: .protobuf).bytes) ?? []
    }
    guard let typeIndex else { return object.goJSON }
    var output = TextBuffer()
    ValueJSON.appendObject(object, typeIndex, includesTypeMeta: true, to: &output)
    return output.bytes
  }

  private func appendEvent(_ kind: ChangeKind, _ object: Bytes, to output: inout Bytes) {
    appendFrame(kind, count: object.count, to: &output)
    output += object
    if form.encoding != .protobuf { output.append(contentsOf: "}\n".utf8) }
  }

  /// Appends the part of an event that precedes its object. Only protobuf needs the object's size.
  private func appendFrame(_ kind: ChangeKind, count: Int, to output: inout Bytes) {
    guard form.encoding == .protobuf else {
      return output.append(contentsOf: #"{"type":"\#(kind.rawValue)","object":"#.utf8)
    }
    // The object is field 1 of a `RawExtension`, which is field 2 of the event.
    var head: Bytes = []
    ProtobufEnvelope.appendField(1, kind.rawValue.utf8, to: &head)
    head.append(2 << 3 | 2)
    head.appendVarint(UInt64(1 + ByteWriter.varintLength(UInt64(count)) + count))
    head.append(1 << 3 | 2)
    head.appendVarint(UInt64(count))
    // Each protobuf event is framed by its four-byte, big-endian length.
    let length = head.count + count
    for shift in [24, 16, 8, 0] { output.append(UInt8(truncatingIfNeeded: length >> shift)) }
    output += head
  }
}
