internal import KeelsonDocuments
public import KeelsonPrimitives

/// The metadata that deletion and garbage collection need, decoded without the rest of the object.
public struct ObjectMetadata: Hashable, Sendable {
  public var uid = ""
  /// Whether `deletionTimestamp` is set.
  public var isDeleted = false
  public var finalizers: [ByteString] = []
  public var owners: [Owner] = []

  /// An entry of `ownerReferences`.
  public struct Owner: Hashable, Sendable {
    public var apiVersion = ""
    public var kind = ""
    public var name = ""
    public var uid = ""
    /// Whether a foreground deletion of the owner waits for this dependent.
    public var blocksOwnerDeletion = false
  }

  /// Decodes a stored value. Returns nil if it is unreadable.
  public init?(_ value: Bytes) {
    if value.starts(with: StorageEnvelope.prefix), let envelope = try? StorageEnvelope(value),
      envelope.encoding.isEmpty, envelope.contentType.isEmpty
    {
      guard (try? read(value, in: envelope.content)) != nil else { return nil }
    } else if let json = value.span.metadataJSON, let metadata = try? Value(json: json) {
      read(metadata)
    } else if let object = StoredValue(value).object {
      read(object["metadata"] ?? .emptyObject)
    } else {
      return nil
    }
  }

  // MARK: Prefilter

  /// Whether a stored object may have owner references, finalizers or a deletion timestamp. It scans the bytes without
  /// decoding them, and can give false positives.
  public static func mayAffectDeletion(_ value: Bytes) -> Bool {
    if value.first == UInt8(ascii: "{") { return mayAffectDeletion(json: value) }
    guard value.starts(with: StorageEnvelope.prefix) else { return true }
    let bytes = value.span
    var position = StorageEnvelope.prefix.count
    do throws(TranscodingError) {
      while position < bytes.count {
        let (tag, content) = try bytes.field(&position, until: bytes.count)
        if tag == 2 << 3 | 2, try mayAffectDeletion(bytes, object: content) { return true }
        // The content is compressed, or is not protobuf.
        if tag > 2 << 3 | 2, !content.isEmpty { return true }
      }
      return false
    } catch {
      return true
    }
  }

  private static func mayAffectDeletion(
    _ bytes: Span<UInt8>, object: Range<Int>
  ) throws(TranscodingError) -> Bool {
    var position = object.lowerBound
    while position < object.upperBound {
      let (tag, metadata) = try bytes.field(&position, until: object.upperBound)
      guard tag == 1 << 3 | 2 else { continue }
      var position = metadata.lowerBound
      while position < metadata.upperBound {
        let (tag, _) = try bytes.field(&position, until: metadata.upperBound)
        switch tag >> 3 {
        case 9, 13, 14: return true
        default: break
        }
      }
    }
    return false
  }

  private static func mayAffectDeletion(json bytes: Bytes) -> Bool {
    // A name with escapes could be any name, so it needs full decoding.
    func isPlain(_ name: Range<Int>) -> Bool { !bytes[name].contains(UInt8(ascii: "\\")) }
    var scanner = JSONScanner(bytes, in: bytes.indices)
    let hasNothing = scanner.skipMembers { scanner, name in
      guard isPlain(name) else { return false }
      guard bytes[name].elementsEqual("metadata".utf8) else { return scanner.skipValue() }
      return scanner.skipMembers { scanner, name in
        let decides = ["deletionTimestamp", "finalizers", "ownerReferences"].contains {
          bytes[name].elementsEqual($0.utf8)
        }
        return isPlain(name) && !decides && scanner.skipValue()
      }
    }
    return !hasNothing
  }

  // MARK: JSON

  private mutating func read(_ metadata: Value) {
    uid = metadata.string("uid")
    isDeleted = !Value.isMissing(metadata["deletionTimestamp"])
    finalizers = metadata.list("finalizers").compactMap(\.string)
    owners = metadata.list("ownerReferences").map { reference in
      Owner(
        apiVersion: reference.string("apiVersion"), kind: reference.string("kind"),
        name: reference.string("name"), uid: reference.string("uid"),
        blocksOwnerDeletion: reference["blockOwnerDeletion"] == true)
    }
  }

  // MARK: Protobuf

  /// Decodes a message whose field 1 is an `ObjectMeta`, as in all built-in kinds.
  private mutating func read(_ bytes: Bytes, in range: Range<Int>) throws(DecodingError) {
    try bytes.forEachPayload(in: range) { number, content throws(DecodingError) in
      guard number == 1 else { return }
      try bytes.forEachPayload(in: content) { number, content throws(DecodingError) in
        switch number {
        case 5: uid = ByteString(decoding: bytes[content])
        case 9: isDeleted = !content.isEmpty
        case 13: owners.append(try Self.owner(bytes, in: content))
        case 14: finalizers.append(ByteString(decoding: bytes[content]))
        default: break
        }
      }
    }
  }

  private static func owner(_ bytes: Bytes, in range: Range<Int>) throws(DecodingError) -> Owner {
    var owner = Owner()
    var reader = ByteReader(bytes, in: range)
    while !reader.isAtEnd {
      let (number, wireType) = try reader.readTag()
      if number == 7, wireType == 0 {
        owner.blocksOwnerDeletion = try reader.readVarint() != 0
        continue
      }
      guard wireType == 2 else {
        try reader.skipField(wireType: wireType)
        continue
      }
      let text = ByteString(decoding: bytes[try reader.readLengthDelimited()])
      switch number {
      case 1: owner.kind = text
      case 3: owner.name = text
      case 4: owner.uid = text
      case 5: owner.apiVersion = text
      default: break
      }
    }
    return owner
  }
}
