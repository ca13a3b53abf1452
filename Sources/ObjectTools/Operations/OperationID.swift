package import KeelsonPrimitives

/// Names an operation, as in `1204-1236.9f3a1c`: its revisions, and a digest of them and its origin.
///
/// Operations of one origin do not overlap, so that selects exactly its writes, and no store keeps a
/// list of operations. With a mistyped revision, the digest almost surely matches no write.
package struct OperationID: Hashable, Sendable, CustomStringConvertible {
  private static let digestDigits = 6

  package let revisions: ClosedRange<Revision>
  private let digest: UInt32

  init(_ revisions: ClosedRange<Revision>, _ origin: WriteOrigin) {
    self.revisions = revisions
    digest = origin.digest(with: revisions)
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

  package func includes(_ revision: Revision, from origin: @autoclosure () -> WriteOrigin) -> Bool {
    revisions.contains(revision) && origin().digest(with: revisions) == digest
  }

  package var description: String {
    let hexadecimal = String(digest, radix: 16)
    let padding = String(
      repeating: "0" as String, count: Self.digestDigits - hexadecimal.count)
    let end: String = revisions.lowerBound == revisions.upperBound ? "" : "-\(revisions.upperBound)"
    return "\(revisions.lowerBound)\(end).\(padding)\(hexadecimal)"
  }
}
