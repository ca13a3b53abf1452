internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Recognizes a version of an object, and holds none of its contents.
///
/// The hashes are keyed for each process, so they reveal nothing and no client can aim at one.
struct ObjectDigest: Sendable {
  private let apiVersion: ByteString
  private let metadata: Int?
  private let content: Int?

  init(_ object: Value) {
    apiVersion = object.string("apiVersion")
    // kube-apiserver stores neither field.
    metadata = object["metadata"].flatMap {
      Self.hash($0.with("resourceVersion", nil).with("selfLink", nil))
    }
    content = Self.hash(object.with("metadata", nil))
  }

  /// In different API versions only the metadata can be compared. It has the UID, the generation,
  /// and each field manager with its fields and the time of its last write.
  func matches(_ other: ObjectDigest) -> Bool {
    metadata == other.metadata && (apiVersion != other.apiVersion || content == other.content)
  }

  /// Returns nil for a null or empty value, which protobuf does not tell from an absent one.
  private static func hash(_ value: Value) -> Int? {
    var hasher = Hasher()
    switch value {
    case .null: return nil
    case .array(let elements):
      if elements.isEmpty { return nil }
      hasher.combine(elements.map(hash))
    case .object(let object):
      var members: [ByteString: Int] = [:]
      for member in object.members {
        members[member.name] = hash(member.value)
      }
      if members.isEmpty { return nil }
      hasher.combine(members)
    default: hasher.combine(value)
    }
    return hasher.finalize()
  }
}
