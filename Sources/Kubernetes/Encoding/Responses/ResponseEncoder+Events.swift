public import APIMachinery
internal import Documents
public import Primitives
internal import Requests
public import Serialization

/// What has happened to an object that is watched.
public enum ChangeKind: String, Hashable, Sendable {
  /// It is there, and was not before, or was not meant.
  case added = "ADDED"
  /// It is another one.
  case modified = "MODIFIED"
  /// It is gone, or no longer meant; the object is the last one that was.
  case deleted = "DELETED"
  /// Nothing has: the revision tells how far the watch is.
  case bookmark = "BOOKMARK"
  /// The watch ends; the object says why.
  case error = "ERROR"
}

extension ResponseEncoder {
  /// Appends a change of an object to the stream of a watch.
  /// - Parameter isFirst: whether it is the first one: only that says the columns, if tables are asked for.
  public func appendEvent(
    _ kind: ChangeKind, _ record: StoredRecord, isFirst: Bool, to output: inout Bytes
  ) throws(APIError) {
    var object: Bytes = []
    if form.encoding == .protobuf {
      try appendProtobuf(record, to: &object)
    } else {
      object.reserveCapacity(4 * record.value.count)
      try appendResponse(record, hasColumns: isFirst, to: &object)
    }
    appendEvent(kind, object, to: &output)
  }

  /// Appends how far a watch is.
  /// - Parameter marksInitialEvents: whether all objects have been told that there were at the beginning.
  public func appendBookmark(
    revision: Revision, marksInitialEvents: Bool = false, to output: inout Bytes
  ) {
    var metadata: Value.Object = ["resourceVersion": .string(revision.description)]
    if marksInitialEvents {
      metadata["annotations"] = .object(["k8s.io/initial-events-end": "true"])
    }
    var object: Value.Object = ["metadata": .object(metadata)]
    // An object of which nothing else is said, and a number of replicas is never unsaid.
    if type.subresources.contains("scale"), !type.isCustom {
      object["spec"] = .object(["replicas": 0])
    }
    object["apiVersion"] = .string(apiVersion)
    object["kind"] = .string(type.kind)
    // Who asks for metadata or tables may know no other kinds, and could not read them.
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

  /// Appends why a watch ends.
  public func appendError(_ error: APIError, to output: inout Bytes) {
    var form = ResponseFormat(form.encoding)
    form.isPretty = false
    var status = error.responseBody(form)
    if form.encoding == .json { status.removeLast() }
    appendEvent(.error, status, to: &output)
  }

  /// An object that is not stored, in the form that was asked for.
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
    guard form.encoding == .protobuf else {
      output.append(contentsOf: #"{"type":"\#(kind.rawValue)","object":"#.utf8)
      output.append(contentsOf: object)
      output.append(contentsOf: "}\n".utf8)
      return
    }
    var raw: Bytes = []
    ProtobufEnvelope.appendField(1, object, to: &raw)
    var event: Bytes = []
    ProtobufEnvelope.appendField(1, kind.rawValue.utf8, to: &event)
    ProtobufEnvelope.appendField(2, raw, to: &event)
    // Each event lies behind its length.
    for shift in [24, 16, 8, 0] { output.append(UInt8(truncatingIfNeeded: event.count >> shift)) }
    output.append(contentsOf: event)
  }
}
