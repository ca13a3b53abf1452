package import KeelsonPrimitives

/// The keys that a mirror keeps in its copy. They are among the `RootKeys`.
package enum MirrorKeys {
  package static let prefix = Bytes("/keelson/kubernetes/mirror/".utf8)
  /// A store that has started with this key is a copy.
  package static let state = prefix + "state".utf8
  /// The unseen periods that have ended, one on each line.
  package static let periods = prefix + "unseen".utf8
}

package enum MirrorLimits {
  /// The number of revisions that a mirror may send to its copy in one request.
  package static let sequenceTransactions = 1_000
}
