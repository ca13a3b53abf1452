internal import ArgumentParser
internal import KeelsonAccessReview
internal import KeelsonArchive
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonRecovery
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// The flags that select where a command reads objects, and from when.
struct SourceOptions: ParsableArguments {
  @OptionGroup var state: MomentOptions

  @Option(valueName: "file", help: "Read a snapshot instead of a server.", completion: .file())
  var snapshot: String?

  @OptionGroup var archive: ArchiveOptions
  @OptionGroup var server: ServerOptions

  /// The name of a backup means one in the member's target, unless a flag names another source.
  mutating func validate() {
    guard state.backupName != nil, archive.target == nil, snapshot == nil,
      server.kube.kubeconfig == nil, !Invocation.isPlugin
    else { return }
    archive.target = ArchiveOptions.configuredTarget
  }

  /// Checks that the flags fit together, and returns the moment that they select.
  func moment() throws(Failure) -> PastMoment? {
    let moment = try state.moment()
    if snapshot != nil, archive.target != nil {
      throw .badArguments("--snapshot and --backup-target exclude each other")
    }
    if snapshot != nil, state.at != nil {
      throw .badArguments("a snapshot has no times: use --revision")
    }
    // Only the target can confirm a name. The same revision elsewhere may be of another cluster or timeline.
    if let name = state.backupName, archive.target == nil {
      throw .badArguments(
        "\(name) is a backup: give --backup-target too, or its time in place of its name")
    }
    return moment
  }

  /// Returns the flags of the backup target, with the timeline of the backup that `--at` names.
  func archiveOfBackup() throws -> ArchiveOptions {
    guard let name = state.backupName, archive.target != nil else { return archive }
    let plan = try archive.open().plan(
      to: RestorePoint(state.moment()), in: archive.timelineID(), from: name)

    var archive = archive
    archive.timeline = "\(plan.base.timeline)"
    return archive
  }

  /// Throws if the flags name more than one source.
  func checkChoice(_ manifests: ManifestOptions?) throws {
    let given = [
      ("--kubeconfig", server.kube.kubeconfig), ("--snapshot", snapshot),
      ("--backup-target", archive.target), ("-f", manifests?.first),
    ].filter { $0.1 != nil }.map(\.0)
    guard given.count < 2 else {
      throw Failure.badArguments("\(given[1]) cannot be combined with \(given[0])")
    }
    if archive.timeline != nil, archive.target == nil {
      throw Failure.badArguments("--timeline needs --backup-target")
    }
    if manifests?.first != nil, try moment() != nil {
      throw Failure.badArguments("manifests have no past states")
    }
  }

  /// - Parameter namespace: that of the manifests that name none.
  func open(
    _ global: ConnectionOptions, or manifests: ManifestOptions? = nil, in namespace: String? = nil
  )
    async throws -> any ObjectSource
  {
    let moment = try moment()
    try checkChoice(manifests)
    if let manifests, manifests.first != nil { return try await manifests.open(in: namespace) }
    guard let (backup, revision) = try await backup(at: moment) else {
      return try await server.open(global, at: moment)
    }
    let source = try StoreSource.backup(backup, at: revision, server.encryption.keys())
    (source.planning, source.traits.moment) = (.local, moment)
    return source
  }

  private func backup(at moment: PastMoment?) async throws -> (BackupHistory, Revision?)? {
    if let snapshot {
      let backup = try BackupHistory(snapshotArgument: snapshot)
      guard let moment else { return (backup, nil) }
      return (backup, try await backup.requireRevision(at: moment, in: snapshot))
    }
    guard archive.target != nil else { return nil }
    let opened = try archive.open().caching
    let plan = try opened.plan(
      to: RestorePoint(moment), in: archive.timelineID(), from: state.backupName)
    if let warning = plan.lagWarning {
      Output.writeError("warning: \(warning)\n")
    }
    return (BackupHistory(plan, in: opened), nil)
  }
}

/// The flags with which a command reads manifests in place of a store.
struct ManifestOptions: ParsableArguments {
  @Option(
    name: [.customShort("f"), .long], valueName: "file",
    help: "Read a new cluster with these manifests instead of a server; may be repeated.",
    completion: .file())
  var filename: [String] = []

  @Flag(name: [.customShort("R"), .long], help: "Also read subfolders.")
  var recursive = false

  @Option(
    name: [.customShort("k"), .long], valueName: "folder",
    help: "The same for a folder to render with kustomize, or else kubectl.", completion: .directory
  )
  var kustomize: [String] = []

  /// The first input; nil if the command reads no manifests.
  var first: String? { filename.first ?? kustomize.first }

  fileprivate func open(in namespace: String?) async throws -> any ObjectSource {
    let files =
      try ManifestFiles.find(filename, isRecursive: recursive)
      + kustomize.map(ManifestFiles.rendered)
    try checkInput(files)
    SkippedSubfolders(of: filename, isRecursive: recursive, besides: files)?.warn()
    let (source, errors) = try await Self.source(holding: files, in: namespace)
    guard errors.isEmpty else { throw Failure(errors) }
    return source
  }

  /// Returns a new cluster with the valid objects of the files, and the errors of the others.
  static func source(
    holding files: [any ManifestFile], of repository: Repository? = nil, in namespace: String?
  ) async throws -> (source: any ObjectSource, errors: [ManifestError]) {
    var options = ValidationOptions()
    options.namespace = namespace.map(ByteString.init)
    options.hasUnknownValues = repository?.hasUnknownValues ?? false
    let validation = ManifestValidation(
      options, now: { WallClock.seconds }, random: { SystemRandomNumberGenerator.number })
    let errors = try await validation.assume(files).map { repository?.traced($0) ?? $0 }
    let source = StoreSource(validation.context)
    source.traits.isOffline = true
    let conflicts = ManifestConflicts(in: files, namespace: namespace)
    source.traits.replacedObjects = conflicts.replacedObjects
    source.traits.conflicts = conflicts.titles.map { repository?.revealed($0) ?? $0 }
    return (source, errors)
  }

  /// Throws for empty input, which usually means that the tool which wrote it has failed.
  func checkInput(_ files: [any ManifestFile]) throws {
    if files.allSatisfy({ $0.byteCount == 0 }) { throw Failure(.error, "the manifests are empty") }
  }
}
