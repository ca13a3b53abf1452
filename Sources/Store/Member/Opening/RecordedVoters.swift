package import KeelsonPrimitives

/// The content of the file of `--bootstrap-record`.
///
/// Format 1 has one line: `keelson-bootstrap 1 CLUSTER-ID`. Format 2 adds the lines `voters LIST`,
/// `flags LIST` and `checksum CRC-32C`. The checksum is needed because the file is written in place.
package struct RecordedVoters: Hashable, Sendable {
  /// The voters when the member last ran.
  package let voters: VoterList
  /// Its `--initial-cluster` at that time, which tells an outdated flag from an edited one.
  package let flags: VoterList

  package init(voters: VoterList, flags: VoterList) {
    self.voters = voters
    self.flags = flags
  }

  /// Returns nil for a file that is empty, damaged or of another format.
  package init?(_ content: Bytes) {
    let lines = String(decoding: content, as: UTF8.self).split(separator: "\n")
    guard lines.count >= 4, lines[0].hasPrefix("keelson-bootstrap 2 "),
      lines[3] == Self.checksumLine(after: lines[..<3].joined(separator: "\n")),
      let voters = VoterList(lines[1].dropFirst("voters ".count)),
      let flags = VoterList(lines[2].dropFirst("flags ".count))
    else { return nil }
    self.init(voters: voters, flags: flags)
  }

  package func encoded(for cluster: ClusterID) -> Bytes {
    let text = "keelson-bootstrap 2 \(cluster)\nvoters \(voters)\nflags \(flags)"
    return Bytes("\(text)\n\(Self.checksumLine(after: text))\n".utf8)
  }

  private static func checksumLine(after text: String) -> String {
    "checksum " + String(CRC32C.checksum(Bytes(text.utf8)), radix: 16)
  }
}
