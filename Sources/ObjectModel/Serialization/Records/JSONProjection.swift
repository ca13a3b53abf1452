internal import KeelsonDocuments
package import KeelsonPrimitives

/// Decodes only some paths of stored JSON. The bytes behind the last of them are not read, so damage there goes unnoticed.
package struct JSONProjection: Hashable, Sendable {
  private struct Member: Hashable {
    let name: ByteString
    let inside: JSONProjection
  }

  /// Empty if the whole value is decoded.
  private let members: [Member]

  /// - Parameter paths: member names. A path ends at a value that is not an object, and the empty path selects all.
  package init(_ paths: [[ByteString]]) {
    let groups = paths.contains([]) ? [:] : Dictionary(grouping: paths) { $0[0] }
    members = groups.sorted { $0.key < $1.key }.map { name, paths in
      Member(name: name, inside: JSONProjection(paths.map { Array($0.dropFirst()) }))
    }
  }

  /// Decodes a stored value. It is decoded whole if it is not JSON, or is unusual.
  package func decode(_ value: Span<UInt8>) -> StoredValue {
    let object = value.searchJSON(first: 1_024) { read(&$0, $1, mayStop: true) }
    return object.map(StoredValue.json) ?? StoredValue(value.copy(value.indices))
  }

  /// - Parameter mayStop: whether nothing behind this value is needed.
  private func read(_ scanner: inout JSONScanner, _ bytes: Bytes, mayStop: Bool) -> Value? {
    guard scanner.next() == UInt8(ascii: "{"), !members.isEmpty else {
      guard let json = scanner.copyValue(from: bytes) else { return nil }
      return Value(plainJSON: json) ?? (try? Value(json: json))
    }

    var found = Value.Object()
    var hasStopped = false
    let isRead = scanner.skipMembers { scanner, name in
      guard let member = members.first(where: { $0.name.equals(bytes.span, in: name) }) else {
        // A name with an escape sequence could be any name.
        return !name.contains { bytes[$0] == UInt8(ascii: "\\") } && scanner.skipValue()
      }
      let isLast = mayStop && found.count + 1 == members.count
      guard found[member.name] == nil,
        let value = member.inside.read(&scanner, bytes, mayStop: isLast)
      else { return false }
      found[member.name] = value
      hasStopped = isLast
      return !isLast
    }
    return isRead || hasStopped ? .object(found) : nil
  }
}

extension Span<UInt8> {
  /// Returns the JSON of a stored object's metadata, without reading what follows it.
  package var metadataJSON: Bytes? { searchMetadata { $0.copyValue(from: $1) } }

  /// Calls `read` with a scanner at the metadata of stored JSON. If that fails, it may be called again with more bytes.
  package func searchMetadata(_ read: (inout JSONScanner, Bytes) -> Bytes?) -> Bytes? {
    searchJSON(first: 4_096) { scanner, bytes in
      var metadata: Bytes?
      _ = scanner.skipMembers { scanner, name in
        guard "metadata".equals(bytes.span, in: name) else { return scanner.skipValue() }
        metadata = read(&scanner, bytes)
        return false
      }
      return metadata
    }
  }

  /// Searches ever longer prefixes of a JSON object, so that the cost does not depend on the rest.
  fileprivate func searchJSON<Found>(first: Int, _ search: (inout JSONScanner, Bytes) -> Found?)
    -> Found?
  {
    guard !isEmpty, self[0] == UInt8(ascii: "{") else { return nil }
    var length = first
    while true {
      let bytes = copy(0..<Swift.min(length, count))
      var scanner = JSONScanner(bytes, in: bytes.indices)
      let found = search(&scanner, bytes)
      if found != nil || length >= count { return found }
      length *= 16
    }
  }
}

extension JSONScanner {
  /// Skips a value, and returns its JSON. One at the end of a prefix could be the start of a number, and gives nil.
  fileprivate mutating func copyValue(from bytes: Bytes) -> Bytes? {
    let start = offset
    return skipValue() && offset < bytes.count ? Bytes(bytes[start..<offset]) : nil
  }
}
