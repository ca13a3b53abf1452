internal import ArgumentParser
internal import KeelsonArchive
internal import KeelsonBackupTasks
internal import KeelsonClient
internal import KeelsonEnvironment
internal import KeelsonJobs
internal import KeelsonLinuxEnvironment
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonS3
internal import KeelsonStoredObjects

/// The flags that select a backup target.
struct ArchiveOptions: ParsableArguments {
  @Option(
    name: .customLong("backup-target"), valueName: "url",
    help: "The backup target: file:///PATH, or s3://BUCKET/PREFIX?endpoint=URL&region=NAME.")
  var target: String?

  @Option(
    name: .customLong("backup-key-file"), valueName: "file",
    help: "The file with the backups' keys.", completion: .file())
  var keyFile: String?

  @Option(valueName: "id", help: "The timeline, if the target has several.")
  var timeline: String?

  @Flag(help: "Also read objects from before encryption was turned on.")
  var allowUnencrypted = false

  private static let missingTarget =
    "--backup-target is needed, or the variable KEELSON_BACKUP_TARGET"

  private static let localHint =
    "\nA stopped member has its local archive in its data directory, such as"
    + " file:///var/lib/keelson/\(LocalArchive.directoryName)."

  /// The target in a variable or in the member's settings.
  static var configuredTarget: String? { target(in: Session.environment) }

  private static func target(in environment: [String: String]) -> String? {
    environment["KEELSON_BACKUP_TARGET"].flatMap { $0.isEmpty || $0 == "none" ? nil : $0 }
  }

  /// Whether the target is the archive in a member's data directory.
  var isLocalArchive: Bool { target?.hasSuffix("/" + LocalArchive.directoryName) == true }

  func completed(by global: GlobalOptions) async throws -> ArchiveOptions {
    try await completed(by: global.connection)
  }

  /// Returns the options with the target or the local archive of the running member, if no flag or
  /// variable names a target.
  ///
  /// The member tells only the URL. Credentials and keys still come from the user.
  func completed(by connection: ConnectionOptions) async throws -> ArchiveOptions {
    if target != nil || Self.configuredTarget != nil { return self }
    let session = try Session(connection)
    let server = session.settings.endpoints.joined(separator: ",")

    let url: String?
    do throws(KeelsonError) {
      url = try await session.client.backupTarget()
    } catch {
      throw Self.failure(asking: server, error)
    }
    guard let url else {
      throw Failure.badArguments("\(Self.missingTarget); the member at \(server) has none")
    }

    Output.writeError("Using the backup target of \(server): \(TerminalText.printable(url))\n")
    var completed = self
    completed.target = url

    // On another machine, the same URL can lead to an empty directory, or to another cluster's backups.
    let own = try await Self.timeline(of: session.client)
    let opened = try completed.open().target
    // Only the member's account can read its data directory.
    let names =
      completed.isLocalArchive ? (try? opened.directories()) ?? [] : try opened.directories()
    let found = names.compactMap(TimelineID.init)
    guard let own, found.contains(own) else {
      throw Failure(
        .error,
        "from here, that target has no backups of this store. If 'keelsonctl status' shows some,"
          + " run this command on a member's machine"
          + (completed.isLocalArchive ? ", as root or as the member's user" : ""))
    }
    return completed
  }

  /// Returns the error for a server that has not told its target.
  static func failure(asking server: String, _ error: KeelsonError) -> Failure {
    let reason =
      error.code == .unimplemented
      ? "it is etcd, or an earlier release of Keelson" : error.message + localHint
    return Failure(
      .badArguments, "\(missingTarget); cannot ask \(server) for its own: \(reason)", cause: error)
  }

  /// Returns the options with the target that `--from-backups` means through the etcd API.
  func naming(backupsOf connection: ConnectionOptions) async throws -> ArchiveOptions {
    var named = try await completed(by: connection)
    named.target = named.target ?? Self.configuredTarget
    return named
  }

  /// Like `naming(backupsOf:)`, with the store's timeline, for a command that reads only the backups.
  /// It waits until they have the store's last change.
  func caughtUp(with connection: ConnectionOptions) async throws -> ArchiveOptions {
    var named = try await naming(backupsOf: connection)
    let client = try Session(connection).client
    guard timeline == nil, let own = try await Self.timeline(of: client) else { return named }
    named.timeline = "\(own)"

    let archive = try named.open()
    let revision = try await client.status().header.revision
    let deadline = ContinuousClock.now + .seconds(15)
    while try archive.recentCatalog(of: own).ranges.last?.end.revision ?? .zero < revision {
      guard ContinuousClock.now < deadline else {
        throw Failure(
          .error,
          "the backups lack the store's latest changes; see 'keelsonctl status'. To read them"
            + " as they are, give --timeline \(own)")
      }
      try await Task.sleep(for: .milliseconds(250))
    }
    return named
  }

  /// Returns a member's local archive, if it has one that this process can read.
  func localArchive(of client: StoreClient) async -> Archive? {
    var local = self
    local.target = try? await client.backupTarget()
    guard local.isLocalArchive, let own = try? await Self.timeline(of: client),
      let archive = try? local.open(), (try? archive.catalogs(only: own)) != nil
    else { return nil }
    return archive
  }

  /// The member's key and credentials belong to its own target.
  var usesMemberSettings: Bool {
    let named = target ?? Subprocess.environment["KEELSON_BACKUP_TARGET"] ?? ""
    return named.isEmpty || Self.place(named) == MemberSettings.ownTarget.flatMap(Self.place)
  }

  /// Opens the target. The server's environment variables stand in for missing flags.
  func open() throws -> Archive {
    let environment = (usesMemberSettings ? Session.environment : Subprocess.environment)
      .filter { !$0.value.isEmpty }
    guard let text = target ?? Self.target(in: environment) else {
      throw Failure.badArguments(Self.missingTarget)
    }
    let url: TargetURL
    do throws(BackupFailure) { url = try TargetURL(text) } catch {
      throw Failure.badArguments("--backup-target: \(error)")
    }
    var keys = try ArchiveKeys(path: keyFile ?? environment["KEELSON_BACKUP_KEY_FILE"])
    keys.allowsUnencrypted = allowUnencrypted
    return Archive(
      AnnouncingTarget(try url.open(environment: environment) { TerminationSignals.hasArrived }),
      keys: keys)
  }

  /// Parses a target so that its spellings compare as equal.
  private static func place(_ text: String) -> TargetURL? {
    try? TargetURL(text.hasSuffix("/") ? String(text.dropLast()) : text)
  }

  func timelineID() throws(Failure) -> TimelineID? { try Self.timelineID(timeline) }

  static func timelineID(_ timeline: String?) throws(Failure) -> TimelineID? {
    guard let timeline else { return nil }
    guard let id = TimelineID(timeline) else {
      throw .badArguments(
        "--timeline must be 16 hexadecimal digits, as 'keelsonctl backup list' prints them")
    }
    return id
  }

  /// Returns the timeline under which a running store is archived, or nil if it has none.
  static func timeline(of client: StoreClient) async throws -> TimelineID? {
    guard let own = try await SnapshotSave.timeline(of: client) else { return nil }
    return ArchiveBranch.timeline(of: own, value: try await client.get(ArchiveBranch.key)?.value)
  }
}

/// The flags that select a state in a backup target.
struct RestorePointOptions: ParsableArguments {
  @OptionGroup var archive: ArchiveOptions

  @OptionGroup var state: MomentOptions

  /// The full backup to start from, if the nearest one is damaged. Errors name it where it helps.
  @Option(parsing: .unconditional, help: .hidden)
  var backup: String?

  /// Opens the target, and finds the objects that make up the state.
  func plan() throws -> (Archive, RestorePlan) {
    let point = RestorePoint(try state.moment())
    let opened = try archive.open()
    defer { opened.warnOfClock() }
    let plan = try opened.plan(
      to: point, in: archive.timelineID(), from: backup ?? state.backupName)
    if let warning = plan.lagWarning {
      Output.writeError("warning: \(warning)\n")
    }
    // A user who names only a backup may expect its state, without a mistake that followed it.
    if backup != nil, point == .latest, !plan.segments.isEmpty {
      Output.writeError(
        "warning: the changes after the full backup \(plan.base.id) are applied too, up to"
          + " revision \(plan.end.revision) of \(plan.endTime.text). For the state of that backup,"
          + " give --at in place of --backup\n")
    }
    return (opened, plan)
  }
}

extension Archive {
  /// The archive with a cache in TMPDIR, so that several passes download each object once.
  var caching: Archive {
    var archive = self
    archive.cache = DownloadCache(directory: Subprocess.environment["TMPDIR"] ?? "/tmp")
    return archive
  }
}
