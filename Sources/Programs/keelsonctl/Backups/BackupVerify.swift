internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonEncryption
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

struct BackupVerify: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "verify",
    abstract: "Reads all backups in a target, and names every object that is damaged or missing.",
    usage: "keelsonctl backup verify [--backup-target <url>] [options]",
    discussion: """
      The command decrypts and decodes each full backup and the changes after it, and checks that \
      no revision is missing. It writes nothing. If there is a problem, the exit code is 1.

      With --encryption-provider-config, it also checks that this file reads every state that can \
      be restored. Use it to test the copies of the key files that you keep for a disaster.
      """,
    examples: ["keelsonctl backup verify --backup-target s3://b/prod --backup-key-file key"])

  @OptionGroup var archive: ArchiveOptions

  @Option(valueName: "id", help: "Only this full backup, and the changes after it.")
  var backup: String?

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let opened = try await archive.completed(by: global).open()
    // The server's variable does not count: members may drop a key that only backups need.
    let keys = encryption.encryptionProviderConfig == nil ? .none : try encryption.keys()
    var keySummary: String?
    var omission: String?
    var hasTestedKeys = false
    var (count, problems) = (0, 0)
    func report(_ problem: String) {
      problems += 1
      Output.write("FAILED \(problem)\n")
    }
    for catalog in try opened.catalogs(only: archive.timelineID()) {
      if backup == nil { catalog.problems.forEach(report) }
      for (index, base) in catalog.backups.enumerated() where backup == nil || backup == base.id {
        count += 1
        let plan = catalog.interval(from: index)
        let gaps = backup == nil ? [] : catalog.losses.filter { $0.gapStart == plan.end.revision }
        if backup != nil, let gap = catalog.gap(after: plan), plan.point == .latest || !gaps.isEmpty
        {
          report(gap)
        }
        let (reader, meter) = (ArchiveReader(plan, in: opened), ProgressMeter())
        reader.progress = { meter.show($0, of: plan.storedBytes) }
        let check = KeyCheck(keys)
        let outcome = Result { try Self.read(reader, with: check) }
        if omission == nil { keySummary = check.summary ?? keySummary }
        omission = omission ?? check.omission
        hasTestedKeys = hasTestedKeys || check.isEncrypted
        meter.clear()
        switch outcome {
        case .success(let keyProblem?): report("\(catalog.timeline) \(base.id): \(keyProblem)")
        case .success:
          Output.write(
            "ok \(catalog.timeline) \(base.id): revisions \(base.position.revision) to \(reader.revision)\n"
          )
        case .failure(let error):
          if (error as? BackupFailure)?.kind == .notFound, try wasPruned(base, in: opened) {
            Output.write("skipped \(catalog.timeline) \(base.id): it has just been pruned\n")
          } else {
            report("\(catalog.timeline) \(base.id): \(error)")
          }
        }
      }
    }
    opened.warnOfClock()
    if let backup, count == 0 { throw Failure(.error, "there is no usable full backup \(backup)") }
    if keys.isConfigured, !hasTestedKeys {
      if let omission { report(omission) }
      keySummary = "warning: no value is encrypted, so the encryption keys were not tested\n"
    }
    if problems > 0 { throw Failure(.error, "\(counted(problems, "problem")) in \(opened.target)") }
    if let keySummary { Output.writeError(keySummary) }
  }

  /// Reads all records, and describes the first restorable state that the keys cannot read.
  private static func read(_ reader: ArchiveReader, with check: KeyCheck) throws -> String? {
    let base = reader.revision
    var problem: String?
    while let record = try reader.next() {
      // The history inside a full backup is no restorable state.
      if record.revision.main > base { problem = problem ?? check.problem }
      check.add(record)
    }
    return problem ?? check.problem
  }

  private func wasPruned(_ backup: BackupManifest, in archive: Archive) throws -> Bool {
    try !archive.catalog(of: backup.timeline, .backup(backup.id)).backups.contains(backup)
  }
}
