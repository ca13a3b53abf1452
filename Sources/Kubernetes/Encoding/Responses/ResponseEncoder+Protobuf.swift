internal import APIMachinery
internal import Documents
internal import Primitives
internal import Requests
internal import Serialization

extension ResponseEncoder {
  /// Appends an object as protobuf, in its envelope.
  func appendProtobuf(_ record: StoredRecord, to output: inout Bytes) throws(APIError) {
    let message = try message(record)
    var kind = GroupVersionKind(apiVersion: apiVersion, kind: type.kind)
    if let shape = metadataVersion {
      kind = GroupVersionKind(apiVersion: shape, kind: "PartialObjectMetadata")
    }
    ProtobufEnvelope.append(kind, count: message.count, to: &output)
    message.append(to: &output)
    ProtobufEnvelope.appendEnd(to: &output)
  }

  /// The API version of `PartialObjectMetadata` if the client requested it, or else nil.
  var metadataVersion: ByteString? {
    switch form.shape {
    case .metadata(let apiVersion), .metadataList(let apiVersion): apiVersion
    case .whole, .table: nil
    }
  }

  /// Returns the layout of a stored message that can be passed through to a protobuf response, or nil if it cannot.
  func parts(of value: Span<UInt8>, at revision: Revision) -> VersionedMessageLayout? {
    guard form.encoding == .protobuf, form.shape == .whole, let stored,
      stored.typeIndex == typeIndex,
      let content = stored.content(of: value)
    else { return nil }
    return try? VersionedMessageLayout(value, content, revision: revision)
  }

  /// Returns an object's message with `resourceVersion` set, or only its metadata if the client requested that.
  func message(_ record: StoredRecord) throws(APIError) -> ResponseMessage {
    let isWhole = metadataVersion == nil
    let revision = record.modRevision
    if !isWhole || type.isStoredAsProtobuf && stored?.typeIndex == typeIndex,
      let (bytes, content) = metadataMessage(record),
      let revised = try? VersionedMessage(bytes, content, revision: revision)
    {
      return ResponseMessage(message: revised, isWhole: isWhole)
    }
    let value = try value(record)
    do throws(CodecError) {
      let encoded = try ObjectCodec.encode(value, as: .protobuf).bytes
      let content = try StorageEnvelope(encoded).content
      if let revised = try? VersionedMessage(encoded, content, revision: revision) {
        return ResponseMessage(message: revised, isWhole: isWhole)
      }
    } catch {
      throw .internalError("\(error)")
    }
    throw .internalError("the object has no metadata")
  }
}

/// A protobuf response: a whole object, or only its metadata field.
struct ResponseMessage {
  let message: VersionedMessage
  let isWhole: Bool

  var count: Int { isWhole ? message.count : message.metadataFieldCount }

  func append(to output: inout Bytes) {
    if isWhole { message.append(to: &output) } else { message.appendMetadataField(to: &output) }
  }
}
