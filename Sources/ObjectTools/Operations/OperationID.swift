internal import KeelsonAPIMachinery
package import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The namespace and the resource to which a list of the history is narrowed.
package struct OperationScope: Sendable {
  let namespace: ByteString?
  let resource: ByteString?

  package init(namespace: ByteString? = nil, resource: ByteString? = nil) {
    self.namespace = namespace
    self.resource = resource
  }

  /// Returns the scopes whose lists have a write.
  static func all(with write: PastWrite) -> [OperationScope] {
    let metadata = (write.new ?? write.old)?["metadata"] ?? .emptyObject
    let object = ObjectReference(
      write.type, namespace: metadata["namespace"]?.string, name: metadata.string("name"))
    let home = object.authorizationScope
    return [nil, home].flatMap { namespace in
      [nil, write.type.qualifiedName].map { OperationScope(namespace: namespace, resource: $0) }
    }
  }
}

/// Names an operation, as in `1204-1236.9f3a1c`: its revisions, and a digest of them, its origin
/// and the scope of its list.
///
/// Operations of one origin do not overlap, so that selects exactly its writes, and no store keeps a
/// list of operations. With a mistyped revision, the digest almost surely matches no write.
package struct OperationID: Hashable, Sendable, CustomStringConvertible {
  private static let digestDigits = 6

  package let revisions: ClosedRange<Revision>
  private let digest: UInt32

  init(_ revisions: ClosedRange<Revision>, _ origin: WriteOrigin, in scope: OperationScope) {
    self.revisions = revisions
    digest = origin.digest(with: revisions, in: scope)
  }

  package init?(_ text: String) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 2, parts[1].count == Self.digestDigits,
      let digest = UInt32(parts[1], radix: 16)
    else { return nil }
    let bounds = parts[0].split(separator: "-").compactMap { Int64($0) }
    guard let first = bounds.first, let last = bounds.last, 1 < first, first <= last, last < .max
    else { return nil }

    revisions = Revision(first)...Revision(last)
    self.digest = digest
    guard description == text else { return nil }
  }

  package func includes(_ write: PastWrite, at revision: Revision, by author: ChangeAuthor?) -> Bool
  {
    guard revisions.contains(revision) else { return false }
    let origin = WriteOrigin(of: write, by: author)
    return OperationScope.all(with: write).contains {
      origin.digest(with: revisions, in: $0) == digest
    }
  }

  package var description: String {
    let hexadecimal = String(digest, radix: 16)
    let padding = String(
      repeating: "0" as String, count: Self.digestDigits - hexadecimal.count)
    let end: String = revisions.lowerBound == revisions.upperBound ? "" : "-\(revisions.upperBound)"
    return "\(revisions.lowerBound)\(end).\(padding)\(hexadecimal)"
  }
}
