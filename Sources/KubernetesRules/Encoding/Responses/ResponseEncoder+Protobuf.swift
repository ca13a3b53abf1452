package import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization

extension ResponseEncoder {
  /// Appends an object as protobuf, in its envelope.
  /// - Parameter frame: appends what precedes an object of the given size.
  func appendProtobuf(
    _ record: StoredRecord, to output: inout Bytes, frame: (Int, inout Bytes) -> Void = { _, _ in }
  ) throws(APIError) {
    let (bytes, message) = try message(record)
    var kind = GroupVersionKind(apiVersion: apiVersion, kind: type.kind)
    if let shape = metadataVersion {
      kind = GroupVersionKind(apiVersion: shape, kind: "PartialObjectMetadata")
    }
    var head: Bytes = []
    ProtobufEnvelope.append(kind, count: message.count, to: &head)
    let count = head.count + message.count + ProtobufEnvelope.end.count
    if output.isEmpty { output.reserveCapacity(count + 32) }
    frame(count, &output)
    output += head
    message.append(bytes.span, to: &output)
    ProtobufEnvelope.appendEnd(to: &output)
  }

  /// Appends an item of a protobuf list.
  package func appendItem(_ record: StoredRecord, to output: inout Bytes) throws(APIError) {
    let (bytes, message) = try message(record)
    message.appendItem(bytes.span, to: &output)
  }

  /// Does the same by passing stored protobuf through. Returns false if that is not possible.
  package func appendItem(_ value: Span<UInt8>, at revision: Revision, to output: inout Bytes)
    -> Bool
  {
    guard let parts = parts(of: value, at: revision) else { return false }
    parts.appendItem(value, to: &output)
    return true
  }

  /// The API version of `PartialObjectMetadata` if the client requested it, or else nil.
  package var metadataVersion: ByteString? {
    switch form.shape {
    case .metadata(let apiVersion), .metadataList(let apiVersion): apiVersion
    case .whole, .table: nil
    }
  }

  /// Returns the layout of a stored message that can be passed through to a protobuf response, or nil if it cannot.
  func parts(of value: Span<UInt8>, at revision: Revision) -> VersionedMessage? {
    let isWhole = metadataVersion == nil
    guard form.encoding == .protobuf, let stored, !isWhole || stored.typeIndex == typeIndex,
      let content = stored.content(of: value)
    else { return nil }
    return try? VersionedMessage(value, content, revision: revision, isWhole: isWhole)
  }

  /// Returns an object's message with `resourceVersion` set, or only its metadata if the client requested that.
  func message(_ record: StoredRecord) throws(APIError) -> (bytes: Bytes, parts: VersionedMessage) {
    let isWhole = metadataVersion == nil
    let revision = record.modRevision
    if !isWhole || type.isStoredAsProtobuf && stored?.typeIndex == typeIndex,
      let (bytes, content) = metadataMessage(record),
      let revised = try? VersionedMessage(bytes.span, content, revision: revision, isWhole: isWhole)
    {
      return (bytes, revised)
    }
    var value = try value(record)
    if !isWhole {
      // The object's kind or version may have no message, but all metadata is encoded alike.
      let metadata = value["metadata"] ?? .emptyObject
      value = .object(["apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata])
    }
    do throws(CodecError) {
      let encoded = try ObjectCodec.encode(value, as: .protobuf).bytes
      let content = try StorageEnvelope(encoded).content
      let parts = try? VersionedMessage(encoded.span, content, revision: revision, isWhole: isWhole)
      if let parts { return (encoded, parts) }
    } catch {
      throw .internalError("\(error)")
    }
    throw .internalError("the object has no metadata")
  }
}
