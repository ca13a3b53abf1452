internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonBackupTasks
internal import KeelsonClient
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct BackupCreate: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "create",
    abstract: "Adds a full backup of a running store to a backup target.",
    usage: "keelsonctl backup create [--backup-target <url>] [options]",
    discussion: """
      The command downloads a snapshot into TMPDIR, uploads it, and reads it back. The members \
      need no --backup-target for this. The backup never expires: delete it with 'backup prune --backup'.
      """,
    examples: ["keelsonctl backup create --backup-target s3://b/prod --backup-key-file key"])

  @OptionGroup var archive: ArchiveOptions

  @Flag(help: "Write the backup without a key. Its readers then get all Secrets.")
  var allowUnencryptedBackups = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    if archive.timeline != nil {
      throw Failure.badArguments("a new backup belongs to the store's own timeline")
    }
    let completed = try await archive.completed(by: global)
    if completed.isLocalArchive {
      throw Failure.badArguments(
        "a local archive keeps no backup for good: give --backup-target, or use 'snapshot save'")
    }
    let opened = try completed.open()
    let session = try Session.ofLines(global)
    guard let timeline = try await ArchiveOptions.timeline(of: session.client) else {
      throw Failure(
        .error,
        "the store has no timeline, which all members of this release give it; use 'snapshot save'."
          + " If it is a mirror's source, name the copy: --endpoints unix://DATA-DIR/copy.sock")
    }
    // Fail before the download if the target is unusable.
    let catalog = try opened.recentCatalog(of: timeline)
    opened.warnOfClock()
    let needsKey =
      catalog.backups.last?.keyID.isEmpty == false
      || (archive.usesMemberSettings && MemberSettings.namesBackupKey)
    if opened.keys.writingKeyID.isEmpty, !archive.allowUnencrypted, !allowUnencryptedBackups {
      if needsKey {
        throw Failure.badArguments(
          "the other backups are encrypted: give --backup-key-file, or --allow-unencrypted")
      }
      if catalog.backups.isEmpty, !variableAllowsUnencrypted {
        throw Failure.badArguments(
          "a backup holds all Secrets: give --backup-key-file, or --allow-unencrypted-backups")
      }
    }
    // A restore starts from the newest backup, and needs the members' key for the changes after it.
    if let needed = catalog.keyID, !opened.keys.ids.isEmpty, !opened.keys.canContinue(after: needed)
    {
      throw opened.keys.mismatch(with: needed, of: "timeline \(timeline)")
    }
    let file = try BackupFile("keelson-backup", in: Subprocess.environment["TMPDIR"] ?? "/tmp")
    let meter = ProgressMeter()
    defer { meter.clear() }
    try await Self.download(from: session.client, to: file, meter)
    let time = LinuxClock().wallTime()
    guard try await ArchiveOptions.timeline(of: session.client) == timeline else {
      throw Failure(.error, "the store was restored during the download; try again")
    }
    let reader = try SnapshotReader(FileAccess(path: file.partPath))
    let state = try reader.state()
    var revision = max(state.compacted, Revision(1))
    var total = 0
    try reader.forEachRecord {
      revision = max(revision, $0.revision.main)
      total += 1
      return true
    }
    var uploaded = 0
    let backup = try opened.writeFullBackup(
      of: timeline, at: revision, time: time, origin: .init(), state: state
    ) { body in
      try reader.forEachRecord {
        try body($0)
        uploaded += 1
        meter.show("uploading record \(uploaded) of \(total)")
        return true
      }
      meter.show("reading the backup back")
    }
    meter.clear()
    withExtendedLifetime(file) {}
    // A leader that archives keeps the list current itself.
    if catalog.keyID == nil, let voters = SavedVoters(ofSnapshot: state.members) {
      try opened.publish(voters, in: timeline)
    }
    Output.write(
      "backup \(backup.id) of timeline \(timeline) created: revision \(revision), \(ByteCount.text(backup.storedBytes))\n"
    )
  }

  /// The member's choice holds only for its own target.
  private var variableAllowsUnencrypted: Bool {
    let environment = archive.usesMemberSettings ? Session.environment : Subprocess.environment
    let value = environment["KEELSON_ALLOW_UNENCRYPTED_BACKUPS", default: ""]
    return ["true", "t", "1"].contains(value.lowercased())
  }

  private static func download(
    from client: StoreClient, to file: BackupFile, _ meter: ProgressMeter
  )
    async throws
  {
    var received: Int64 = 0
    for try await chunk in client.snapshot() {
      try file.write(chunk.bytes)
      received += Int64(chunk.bytes.count)
      meter.show(received, of: received &+ Int64(clamping: chunk.remainingBytes))
    }
    try file.finish()
  }
}
