internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonCommandRuntime
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonS3
internal import KeelsonSnapshotFile
internal import KeelsonSnapshotInput
internal import KeelsonStoredObjects

/// The arguments that say what `keelson open` reads.
struct BackupSource: ParsableArguments, Sendable {
  @Argument(help: ArgumentHelp(SnapshotInput.help))
  var file: String?

  @Option(
    name: .customLong("backup-target"),
    help: ArgumentHelp("A backup target: file:///PATH or s3://BUCKET/PREFIX.", valueName: "url"))
  var target: String?

  @Option(
    help: ArgumentHelp(
      "The target's state so long ago (10m), at a time, or of a named backup (default: the newest).",
      valueName: "moment"))
  var at: String?

  @Option(help: "The target's state at this revision.")
  var revision: Int64?

  @Option(help: ArgumentHelp("The timeline, if the target has several.", valueName: "id"))
  var timeline: String?

  @Option(
    name: .customLong("backup-key-file"),
    help: ArgumentHelp("The file with the target's keys.", valueName: "file"))
  var keyFile: String?

  @Flag(help: "Also read backups from before the target's encryption was turned on.")
  var allowUnencrypted = false

  @Option(
    help: ArgumentHelp(
      "The cluster's EncryptionConfiguration, if objects are encrypted at rest.", valueName: "file")
  )
  var encryptionProviderConfig: String?

  @Option(
    help: ArgumentHelp("The key prefix of objects, as in kube-apiserver.", valueName: "prefix"))
  var etcdPrefix = "/registry"

  func validate() throws {
    guard (file == nil) != (target == nil) else {
      throw ValidationError("give either a snapshot file or --backup-target")
    }
    if file != nil, at != nil || revision != nil || timeline != nil || keyFile != nil {
      throw ValidationError(
        "--at, --revision, --timeline and --backup-key-file need --backup-target")
    }
    if at != nil, revision != nil {
      throw ValidationError("--at and --revision exclude each other")
    }
    if revision ?? 1 < 1 { throw ValidationError("--revision must be positive") }
    if let timeline, TimelineID(timeline) == nil {
      throw ValidationError("--timeline must be 16 hexadecimal digits")
    }
    // Under `/`, objects could not be told from other keys.
    if StoragePrefix(ByteString(etcdPrefix)).root.count < 2 {
      throw ValidationError("--etcd-prefix must not be /")
    }
  }

  /// Reads the objects, and shows its progress. It blocks.
  func read() throws -> BackupObjects {
    var collector = ObjectCollector(try keys())
    let meter = ProgressMeter(logsProgress: true)
    defer { meter.clear() }

    guard let file else { return try readTarget(into: &collector, meter) }
    let input = try SnapshotInput(file)
    for note in input.notes {
      Output.writeError("note: \(note)\n")
    }
    do {
      return try readSnapshot(input.reader(), into: &collector, meter)
    } catch let error as SnapshotError {
      throw Failure(.error, "\(input.name): \(error)")
    }
  }

  private func keys() throws(Failure) -> EncryptionKeys {
    let prefix = StoragePrefix(ByteString(etcdPrefix))
    guard let path = encryptionProviderConfig.map({ ByteString($0) }) else {
      return EncryptionKeys.none.under(prefix)
    }
    do throws(EncryptionError) {
      let keys = try EncryptionKeys(EncryptionKeys.text(of: path), path: path)
      keys.refresh()
      return keys.under(prefix)
    } catch { throw .badArguments("--encryption-provider-config \(error)") }
  }

  private func readSnapshot(
    _ reader: SnapshotReader, into collector: inout ObjectCollector, _ meter: ProgressMeter
  ) throws -> BackupObjects {
    // A compaction can remove the last deletions.
    var revision = try reader.state().compacted
    var bytesRead: Int64 = 0
    var mirror = MirrorRecords()
    try reader.forEachRecord { record in
      mirror.note(record)
      try collector.add(record)
      revision = max(revision, record.revision.main)
      bytesRead += Int64(record.stored.count)
      meter.show(bytesRead, of: reader.database.totalBytes)
      return true
    }
    try mirror.state?.checkIsComplete()
    return try collector.finish(at: revision, seconds: nil)
  }

  private func readTarget(
    into collector: inout ObjectCollector, _ meter: ProgressMeter
  ) throws -> BackupObjects {
    let backup = at.flatMap { BackupManifest.parse(id: $0) }
    let wanted = backup?.revision ?? revision.map { Revision($0) }
    let moment = try wanted.map { .revision($0) } ?? at.map { try PastMoment(at: $0) }
    let environment = Subprocess.environment.filter { !$0.value.isEmpty }
    var keys = try ArchiveKeys(path: keyFile ?? environment["KEELSON_BACKUP_KEY_FILE"])
    keys.allowsUnencrypted = allowUnencrypted
    let archive = Archive(try TargetURL(target ?? "").open(environment: environment), keys: keys)
    let plan = try archive.plan(
      to: RestorePoint(moment), in: timeline.flatMap { TimelineID($0) },
      from: backup == nil ? nil : at)
    if let warning = plan.lagWarning {
      Output.writeError("warning: \(warning)\n")
    }

    let reader = ArchiveReader(plan, in: archive)
    reader.progress = { meter.show($0, of: plan.storedBytes) }
    while let record = try reader.next() { try collector.add(record) }

    // The last change before the requested time may be much older than it.
    guard case .time(let requested, _) = moment else {
      return try collector.finish(at: reader.revision, seconds: reader.time.seconds)
    }
    return try collector.finish(at: reader.revision, seconds: requested.components.seconds)
  }
}
