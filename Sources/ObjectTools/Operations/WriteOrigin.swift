package import KeelsonDependencies
internal import KeelsonDocuments
package import KeelsonPrimitives

/// What all writes of one command have in common, as far as a single write shows it.
///
/// It needs no other write, so a list of the history and an undo agree on it, whatever their filters.
package struct WriteOrigin: Hashable, Sendable {
  private let user: ByteString
  private let impersonator: ByteString
  /// The Helm release, or else the tool. Helm has several names, and none in a deletion without an author.
  private let command: ByteString
  private let isControllerWork: Bool

  package init(of write: PastWrite, by author: ChangeAuthor?) {
    self.init(
      author, tool: write.tool(by: author), release: HelmRelease(of: write),
      isControllerWork: write.isControllerWork)
  }

  init(_ author: ChangeAuthor?, tool: ByteString, release: HelmRelease?, isControllerWork: Bool) {
    user = author?.user ?? ""
    impersonator = author?.impersonator ?? ""
    self.isControllerWork = isControllerWork

    let mayBeHelm =
      !isControllerWork && !ClientName.isInteractive(manager: tool) && !tool.hasPrefix("keelson")
    if let release, mayBeHelm {
      command = "release \(release.namespace)/\(release.name)"
    } else {
      command = "tool \(tool.lowercased())"
    }
  }

  /// Returns 24 bits that tell it from the other origins of some revisions.
  func digest(with revisions: ClosedRange<Revision>) -> UInt32 {
    let parts: [ByteString] = [
      user, impersonator, command, isControllerWork ? "controller" : "",
      ByteString(revisions.lowerBound.rawValue), ByteString(revisions.upperBound.rawValue),
    ]
    return CRC32C.checksum(Bytes(parts.joined(separator: "\0").utf8)) & 0xFF_FFFF
  }
}

extension PastWrite {
  /// Returns the name that the client gave for itself, or an empty string.
  func tool(by author: ChangeAuthor?) -> ByteString {
    guard let author, !author.isEtcdClient else { return tools.first ?? "" }
    return author.manager
  }
}
