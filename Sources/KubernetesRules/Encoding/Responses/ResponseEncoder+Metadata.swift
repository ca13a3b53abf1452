internal import KeelsonAPIMachinery
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonSerialization

// Reads the metadata of stored objects, at a cost that does not depend on the rest of them.
extension ResponseEncoder {
  /// The size up to which copying a value is cheaper than shortening it.
  private static let copiedBytes = 16_384

  /// Returns a stored value that has only what the response needs of a long one, or nil if it needs all.
  package func shortened(_ value: Span<UInt8>) -> Bytes? {
    guard value.count > Self.copiedBytes else { return nil }
    if let table, form.rowObject != .whole {
      guard table.readsOnlyMetadata else { return stored?.withoutBinaryData(value) }
    } else if metadataVersion == nil {
      return nil
    }
    if let stored, let content = stored.content(of: value) {
      guard let range = try? value.payload(1, in: content) else { return nil }
      return stored.wrapped(Self.message(withMetadata: value.copy(range)))
    }
    guard servesMetadataOfJSON, let metadata = value.metadataJSON else { return nil }
    let head = #"{"apiVersion":"\#(type.storageVersion)","kind":"\#(type.kind)","metadata":"#
    return Bytes(head.utf8) + metadata + "}".utf8
  }

  /// Returns a message whose field 1 is the metadata of a record, with its range. Nil if the record must be decoded.
  func metadataMessage(_ record: StoredRecord) -> (bytes: Bytes, content: Range<Int>)? {
    if let content = stored?.content(of: record.value.span) { return (record.value, content) }
    guard servesMetadataOfJSON, let metadata = record.value.span.searchMetadata(Self.transcoded)
    else { return nil }
    let message = Self.message(withMetadata: metadata)
    return (message, message.indices)
  }

  private var servesMetadataOfJSON: Bool {
    !type.isStoredAsProtobuf
      && !type.schemas.values.contains { $0.structural?.defaultsMetadata == true }
  }

  private static func message(withMetadata metadata: Bytes) -> Bytes {
    var message: Bytes = []
    ProtobufEnvelope.appendField(1, metadata, to: &message)
    return message
  }

  /// Transcodes an `ObjectMeta` from JSON to protobuf. Returns nil if it is unusual.
  ///
  /// The field sets of `managedFields` are most of it, and are JSON in both forms. Their indexes stand in for them.
  private static func transcoded(_ scanner: inout JSONScanner, _ json: Bytes) -> Bytes? {
    var (rest, fieldSets, copied) = (Bytes(), [Bytes](), scanner.offset)
    rest.reserveCapacity(1_024)
    func cutFieldSet(_ scanner: inout JSONScanner, _ name: Range<Int>) -> Bool {
      guard "fieldsV1".equals(json.span, in: name) else { return scanner.skipValue() }
      let start = scanner.offset
      guard FieldSetJSON.skipSorted(&scanner, json),
        FieldSetCache.shared.include(json.span, in: start..<scanner.offset)
      else { return false }
      rest += json[copied..<start]
      rest += String(fieldSets.count).utf8
      fieldSets.append(Bytes(json[start..<scanner.offset]))
      copied = scanner.offset
      return true
    }
    let isRead = scanner.skipMembers { scanner, name in
      "managedFields".equals(json.span, in: name)
        ? scanner.skipElements { $0.skipMembers(cutFieldSet) } : scanner.skipValue()
    }
    guard isRead else { return nil }

    rest += json[copied..<scanner.offset]
    let type = SchemaType(kubernetes: ResponseLayout.metadataType)
    return Value(json: rest, fastPath: type)?.message(as: type, RawExtensions(indexing: fieldSets))
  }
}
