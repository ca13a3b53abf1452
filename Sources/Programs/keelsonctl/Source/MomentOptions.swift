internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The flags that select a past state, in every command that can read one.
struct MomentOptions: ParsableArguments {
  @Option(
    valueName: "moment",
    help:
      "The state this long ago (10m), at this time (2026-01-31T12:00:00Z), or of a backup that"
      + " 'backup list' shows.")
  var at: String?

  @Option(valueName: "revision", help: "The state at this revision.")
  var revision: Int64?

  /// The full backup that `--at` names, if it names one.
  var backupName: String? { at.flatMap { BackupManifest.parse(id: $0) == nil ? nil : $0 } }

  /// Returns nil for the newest state.
  func moment() throws(Failure) -> PastMoment? {
    if at != nil, revision != nil { throw .badArguments("--at and --revision exclude each other") }
    if revision ?? 1 < 1 { throw .badArguments("--revision begins at 1") }
    guard let at else { return revision.map { .revision(Revision($0)) } }

    if let backup = BackupManifest.parse(id: at) { return .revision(backup.revision) }
    return try PastMoment(at: at)
  }
}
