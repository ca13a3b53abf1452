internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
package import KeelsonStorage

/// The files by which a restore keeps the next start from doing something else than was intended.
extension DataDirectory {
  /// The voters that a restore has chosen and the flags that it saw, as `RecordedVoters`.
  private static let votersName = "restored-voters"

  /// An empty file that tells the remains of a restore from those of a bootstrap.
  static let restoreMarker = "restoring"

  func markRestore() throws(FileError) {
    _ = try files.open("\(path)/member.new/\(Self.restoreMarker)", .create)
    try files.synchronizeDirectory(path + "/member.new")
  }

  /// Throws if a restore was interrupted here, so that no empty store takes the place of the expected one.
  func checkNoInterruptedRestore() throws(MemberError) {
    guard (try? files.exists("\(path)/member.new/\(Self.restoreMarker)")) == true else { return }
    throw .file(
      reason:
        "a restore into \(path) has not finished: repeat it, or delete \(path)/member.new to start with an empty store"
    )
  }

  /// Makes a restore that has failed count as interrupted, unless the directory holds a member.
  package static func markFailedRestore(at path: String) throws {
    let directory = DataDirectory(path)
    if try directory.files.exists(directory.memberPath) { return }
    let lock = try directory.lock()
    defer { lock.release() }
    try directory.files.createDirectory(path + "/member.new")
    try directory.markRestore()
  }

  func recordVoters(of options: RestoreOptions, in cluster: ClusterID) throws {
    guard let flags = options.configuredVoters, options.initialMembers.count > 1 else { return }
    let record = RecordedVoters(voters: VoterList(options.initialMembers), flags: flags)
    try files.replace(path + "/member.new", Self.votersName, with: record.encoded(for: cluster))
  }

  /// Throws if the flags have got other members since the restore, which the start would ignore.
  func checkRestoredVoters(_ configuration: MemberConfiguration) throws(MemberError) {
    guard !configuration.forcesNewCluster, !configuration.initialMembers.isEmpty,
      let content = Descriptor.contents(of: memberPath + "/" + Self.votersName),
      let record = RecordedVoters(content), savedCluster()?.hasRun != true
    else { return }
    let named = configuration.initialVoters
    if named.urls == record.flags.urls || named.urls == record.voters.urls { return }
    throw .file(
      reason:
        "this member was restored for the voters \(record.voters), and its settings have changed"
        + " since. Undo that, or restore again on all machines, with --initial-cluster=\(named)")
  }
}
