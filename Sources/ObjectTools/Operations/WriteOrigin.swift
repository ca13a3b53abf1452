internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What all writes of one command have in common, as far as a single write shows it.
///
/// It needs no other write, so a list of the history and an undo agree on it, whatever their filters.
struct WriteOrigin: Hashable, Sendable {
  private let user: ByteString
  private let impersonator: ByteString
  /// The Helm release, or else the tool. Helm has several names, and none in a deletion without an author.
  private let command: ByteString
  private let isControllerWork: Bool
  private let isHelm: Bool

  init(of write: PastWrite, by author: ChangeAuthor?) {
    self.init(
      author, WriteTraits(originOf: write, by: author), isControllerWork: write.isControllerWork)
  }

  init(_ author: ChangeAuthor?, _ traits: WriteTraits, isControllerWork: Bool) {
    user = author?.user ?? ""
    impersonator = author?.impersonator ?? ""
    self.isControllerWork = isControllerWork

    // Without an author, a deletion shows no tool, so that of a release's object may be Helm's.
    let mayBeHelm = traits.showsHelm || traits.tool.isEmpty && traits.kind == .deletion
    if let release = traits.release, mayBeHelm, !isControllerWork {
      isHelm = true
      command = "release \(release.namespace)/\(release.name)"
    } else {
      isHelm = false
      command = "tool \(traits.tool.lowercased())"
    }
  }

  /// Returns 24 bits that tell it from the other origins of some revisions.
  func digest(with revisions: ClosedRange<Revision>, in scope: OperationScope) -> UInt32 {
    // A release's objects in other namespaces belong to it, as for `undo --namespace`.
    let namespace = isHelm ? nil : scope.namespace
    let parts: [ByteString] = [
      user, impersonator, command, isControllerWork ? "controller" : "",
      ByteString(revisions.lowerBound.rawValue), ByteString(revisions.upperBound.rawValue),
      namespace ?? "", scope.resource ?? "",
    ]
    return CRC32C.checksum(Bytes(parts.joined(separator: "\0").utf8)) & 0xFF_FFFF
  }
}

extension PastWrite {
  /// Returns the name that the client gave for itself, or an empty string.
  func tool(by author: ChangeAuthor?) -> ByteString {
    author?.tool ?? tools.first ?? ""
  }
}
