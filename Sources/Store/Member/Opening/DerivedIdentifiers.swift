internal import KeelsonPrimitives

/// Derives member and cluster IDs deterministically, so that repeating an interrupted bootstrap gives the same IDs.
enum DerivedIdentifiers {
  /// Derives a member ID from the peer URLs, in any order, and the cluster token.
  static func member(peerURLs: [String], token: String) -> MemberID {
    MemberID(hash(peerURLs.sorted() + [token]))
  }

  /// Derives a cluster ID from the member IDs and, after a restore, the digest of the initial data.
  static func cluster(members: [MemberID], content: String? = nil) -> ClusterID {
    ClusterID(rawValue: hash(members.sorted().map(\.description) + (content.map { [$0] } ?? [])))
  }

  /// Computes FNV-1a over the strings, each prefixed with a zero byte, plus a final mix, because FNV diffuses the last
  /// bytes poorly. Never returns 0, which means "none".
  private static func hash(_ texts: [String]) -> UInt64 {
    var state: UInt64 = 0xCBF2_9CE4_8422_2325
    for text in texts {
      for byte in [0] + Bytes(text.utf8) { state = (state ^ UInt64(byte)) &* 0x0100_0000_01B3 }
    }
    state = (state ^ state >> 33) &* 0xFF51_AFD7_ED55_8CCD
    state = (state ^ state >> 33) &* 0xC4CE_B9FE_1A85_EC53
    state ^= state >> 33
    return max(state, 1)
  }
}
