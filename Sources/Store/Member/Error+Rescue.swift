internal import KeelsonSnapshotFile

extension Error {
  /// A sentence to follow an error in reading etcd's data directory. It is empty unless that is damaged.
  package func rescueAdvice(for directory: String) -> String {
    switch (self as? SnapshotError, self as? MemberError) {
    case (.corrupt?, _), (_, .damaged?):
      ". To save what is left, run: keelsonctl rescue \(directory) rescued.db"
    default: ""
    }
  }
}
