internal import Glibc
internal import KeelsonEnvironment
internal import KeelsonEtcdTakeover
internal import KeelsonIdentity
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPeerTransport
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonStorage
internal import Logging
internal import Synchronization

/// Takes over etcd's data directory before the member starts, as `TakeoverMachine` decides (ADR 48).
final class Takeover: Sendable {
  let settings: ServerSettings
  let logger: Logger
  let etcd: EtcdFiles
  let machine: Mutex<TakeoverMachine>
  let status: TakeoverStatus
  private let directory: TakeoverDirectory
  /// The inode of the database that `etcd` has opened.
  private let inode: UInt?

  private static let stepInterval = Duration.milliseconds(50)
  private static let retryInterval = Duration.seconds(1)
  private static let pageTimeout = Duration.seconds(30)

  /// Whether a start with these settings takes its members from etcd's data.
  static func isPending(_ settings: ServerSettings) -> Bool {
    let state = try? DataDirectoryState(at: settings.member.dataDirectory, files: LinuxFileSystem())
    return state == .etcd || state == .takeoverBegun
  }

  /// Returns once the data directory is Keelson's.
  /// - Returns: the listeners, which respond until the caller needs their ports. Nil without a takeover.
  static func run(_ settings: ServerSettings, _ logger: Logger) async throws -> TakeoverListeners? {
    let path = settings.member.dataDirectory
    let files = LinuxFileSystem()
    let hasWork = (try? files.exists(path + "/" + DataDirectoryState.takeoverFolder)) == true
    // A mirror and a kube-apiserver run beside an etcd, and must not take its directory.
    guard settings.mirror == nil, settings.standalone == nil, isPending(settings) || hasWork else {
      return nil
    }

    let lock = try lock(path)
    defer { lock.release() }
    let directory = TakeoverDirectory(
      path, separateLog: settings.member.logDirectory, files: files, link: link)
    let state = try directory.recover()
    guard state == .etcd || state == .takeoverBegun else { return nil }

    let takeover = try Takeover(directory, isFenced: state == .takeoverBegun, settings, logger)
    if state == .etcd { try await takeover.checkSettings() }
    let listeners = try await TakeoverListeners(for: takeover)
    try await withThrowingTaskGroup(of: Void.self) { group in
      defer { group.cancelAll() }
      for peer in takeover.machine.withLock({ $0.others }) {
        group.addTask { await takeover.follow(peer) }
      }
      group.addTask { await takeover.status.repeatInLog() }
      try await takeover.perform()
    }
    takeover.status.set("starting with the data that was taken over from etcd")
    return listeners
  }

  /// Says that etcd's files can go. Call it once the member serves, so that a majority has the data.
  static func noteServing(in dataDirectory: String, _ logger: Logger) {
    let folder = dataDirectory + "/" + DataDirectoryState.etcdFolder
    guard (try? LinuxFileSystem().exists(folder)) == true else { return }
    logger.info(
      "etcd's old files are no longer needed, and lack all later writes. You can delete this folder",
      metadata: ["folder": "\(folder)"])
  }

  private init(
    _ directory: TakeoverDirectory, isFenced: Bool, _ settings: ServerSettings, _ logger: Logger
  ) throws {
    self.directory = directory
    self.settings = settings
    self.logger = logger
    status = TakeoverStatus(logger)

    inode = Self.inode(in: directory.path)
    do {
      etcd = try EtcdFiles(
        path: isFenced ? directory.etcdPath : directory.path,
        separateLog: isFenced ? nil : settings.member.logDirectory)
    } catch {
      let advice = error.rescueAdvice(for: isFenced ? directory.etcdPath : directory.path)
      throw FlagError(
        description: "cannot take over etcd's data in \(directory.path): \(error)\(advice)")
    }
    var machine = TakeoverMachine(
      member: etcd.member, list: etcd.voters(at: settings.member.newestLevel),
      position: etcd.position)
    machine.declaredDead = settings.takeoverWithout
    machine.forces = JoinStateMachine(settings.member.joinSettings).forces
    machine.isFenced = isFenced
    machine.obstacle = etcd.obstacle(isForced: machine.forces)
    if !isFenced {
      if !machine.isAlone { try directory.discardPlans() }
      machine.obstacle = try machine.obstacle ?? Self.obstacle(in: directory, etcd, machine)
    }
    machine.prepared = try directory.prepared()
    self.machine = Mutex(machine)
    logMembers(machine)
  }

  private static func obstacle(
    in directory: TakeoverDirectory, _ etcd: EtcdFiles, _ machine: TakeoverMachine
  ) throws -> String? {
    if let name = try directory.foreignLogFiles().first {
      return
        "--wal-dir has files that are not etcd's, such as \(name). Move them aside, and restart"
    }
    // Several members convert after the fence, when it is too late to go back.
    guard !machine.isAlone, let free = LinuxFileSystem.freeBytes(at: directory.path),
      free < etcd.databaseBytes
    else { return nil }
    return "the disk has \(free >> 20) MiB free, and a copy of the data may need"
      + " \(etcd.databaseBytes >> 20) MiB. Free space or defragment etcd, and restart"
  }

  private func logMembers(_ machine: TakeoverMachine) {
    logger.info(
      "taking over etcd's data directory, with the members from its data",
      metadata: [
        "cluster": "\(machine.list.cluster)", "member": "\(etcd.member)",
        "voters": "\(machine.list.members.map(\.label).joined(separator: ", "))",
        "term": "\(etcd.position.term)", "index": "\(etcd.position.index)",
      ])
    guard !etcd.learners.isEmpty else { return }
    logger.warning(
      "etcd's learners are not taken over. Add them again, with an empty data directory",
      metadata: ["learners": "\(etcd.learners.map(\.label).joined(separator: ", "))"])
  }

  /// Whatever would stop the start later must do so while etcd can still return.
  private func checkSettings() async throws {
    if let reason = settings.backups.missingKey { throw FlagError(description: reason) }
    if settings.enablesV2 {
      throw FlagError(
        description: "--enable-v2 is set, but a takeover would lose the keys of etcd's v2 API."
          + " Move their clients to the v3 API first. If there are none, remove the setting")
    }
    _ = try Authenticator(settings.authentication)
    try OpenPorts(settings).checkClients(isAuthenticationEnabled: etcd.isAuthenticationEnabled)
    try await TakeoverListeners.tryClientPorts(settings)
  }

  // MARK: Steps

  private func perform() async throws {
    while true {
      try Task.checkCancellation()
      switch machine.withLock({ $0.next() }) {
      case .wait(let wait):
        // With peers it stays, to tell them, and because they may go on without it.
        if machine.withLock({ $0.others.isEmpty }) { throw FlagError(description: "\(wait)") }
        status.set("\(wait)", level: wait.isBrief ? .info : .warning)
        try await Task.sleep(for: Self.stepInterval)
      case .fence: try fence()
      case .prepare(let plan): try await prepare(plan)
      case .commit(let plan):
        try directory.commit(plan)
        return logger.info("took over etcd's data", metadata: ["cluster": "\(plan.cluster)"])
      case .join(let cluster): return try join(cluster)
      }
    }
  }

  private func fence() throws {
    status.set("moving etcd's files aside")
    guard Self.inode(in: directory.path) == inode else {
      throw FlagError(
        description: "etcd's data has been replaced meanwhile: start the member again")
    }
    try directory.fence()
    machine.withLock { $0.isFenced = true }
    logger.info(
      "etcd can no longer start here. Keep its files until this member serves",
      metadata: ["folder": "\(directory.etcdPath)"])
  }

  private func prepare(_ plan: TakeoverMachine.Plan) async throws {
    guard plan.source != etcd.member, let source = plan.cluster.member(plan.source) else {
      let path = machine.withLock { $0.isFenced } ? directory.etcdPath : directory.path
      return try await convert(plan, of: "this member") { [etcd] in
        do { return try await etcd.page(for: $0) } catch {
          throw FlagError(description: "\(error)" + error.rescueAdvice(for: path))
        }
      }
    }

    var failure = ""
    for url in source.peerURLs {
      let connection: TakeoverConnection
      do { connection = try await connect(to: url) } catch {
        failure = "\(error)"
        continue
      }
      defer { Task { await connection.close() } }
      do {
        return try await convert(plan, of: source.label) {
          try await connection.call(.page, $0, timeout: Self.pageTimeout)
        }
      } catch let error as Conversion.SourceFailure { failure = "\(error)" }
    }
    status.set("waiting for \(source.label) to send the newest data: \(failure)", level: .warning)
    try await Task.sleep(for: Self.retryInterval)
  }

  private func convert(
    _ plan: TakeoverMachine.Plan, of source: String, fetch: @escaping Conversion.Fetch
  ) async throws {
    let conversion = Conversion(of: plan.position, fetch: fetch)
    status.set("converting etcd's data of \(source)") {
      ", at revision \(conversion.progress) of \(plan.position.revision)"
    }
    try await conversion.run(
      as: etcd.member, of: completed(plan.cluster), in: directory.startFolder(of: plan.id))
    let prepared = try directory.prepared()
    machine.withLock { $0.prepared = prepared }
  }

  /// Completes the entry of a sole member, which then counts as having run, so that no start takes
  /// other members from stale flags.
  private func completed(_ cluster: ClusterState) -> ClusterState {
    guard cluster.members.count == 1, var own = cluster.members.first else { return cluster }
    own.clientURLs = settings.member.clientURLs
    // A restore without flags records etcd's default, at which no other machine could reach it.
    if own.peerURLs == MemberConfiguration.defaultPeerURLs, settings.bootstrapProblem == nil {
      own.peerURLs = settings.member.peerURLs.sorted()
    }
    return ClusterState(cluster: cluster.cluster, members: [own], level: cluster.level)
  }

  private func join(_ cluster: ClusterState) throws {
    let plan = PlanID(digest: 0, cluster: cluster.cluster)
    let folder = try directory.startFolder(of: plan)
    if try !directory.prepared().contains(plan) {
      try DataDirectory(folder).join(cluster, as: etcd.member)
    }
    try directory.commit(plan)
    logger.warning(
      "the others have taken over without this member: it joins them, and gets their data",
      metadata: ["cluster": "\(cluster.cluster)"])
  }

  // MARK: Files

  private static func lock(_ path: String) throws -> any DirectoryLock {
    do throws(FileError) { return try LinuxFileSystem().lock(directory: path) } catch {
      if case .locked = error { throw MemberError.locked(directory: path) }
      throw error
    }
  }

  private static func inode(in dataDirectory: String) -> UInt? {
    var status = stat()
    return unsafe stat(dataDirectory + "/member/snap/db", &status) == 0 ? status.st_ino : nil
  }

  @Sendable private static func link(_ path: String, to newPath: String) throws {
    guard unsafe Glibc.link(path, newPath) != 0 else { return }
    let reason = unsafe String(cString: strerror(errno))
    throw FlagError(description: "cannot create a hard link to \(path): \(reason)")
  }
}
