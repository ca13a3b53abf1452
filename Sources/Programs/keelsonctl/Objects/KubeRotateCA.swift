internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeRotateCA: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-ca",
    abstract: "Replaces the CA of the Kubernetes API, without a restart.",
    usage: "keelsonctl kube rotate-ca [--finish | --restart] [options]",
    discussion: """
      The first run creates a new CA. Members then trust both CAs, publish both in \
      kube-root-ca.crt, and sign client certificates with the new one. Give all clients new \
      credentials, and then run the command with --finish, which retires the old CA. It refuses \
      while a kube-root-ca.crt lacks the new CA.

      The command waits for every member after each step. If it is interrupted, run it again.
      """,
    examples: [
      "keelsonctl kube rotate-ca",
      "keelsonctl kube user ann --out new.kubeconfig",
      "keelsonctl kube rotate-ca --finish",
    ])

  @Flag(help: "Retire the old CA. Certificates that it has signed stop working.")
  var finish = false

  @Flag(help: "Discard the new CA of a rotation that is in progress, and start with another.")
  var restart = false

  @Flag(help: "Go on even if a member does not confirm a step.")
  var force = false

  @Flag(help: "Finish even if a kube-root-ca.crt lacks the new CA, which cuts off its pods.")
  var ignorePods = false

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "kube rotate-ca command takes no arguments")
    if finish, restart { throw Failure.badArguments("--finish and --restart exclude each other") }
    let session = try await Session.ofObjects(global)
    let cluster = ClusterSession(
      session: session, store: try encryption.store(session.client), isForced: force)
    let outcome = try await Rotation(
      of: cluster, to: finish ? .retirement(checksPods: !ignorePods) : .overlap(restarts: restart),
      now: WallClock.seconds
    ).run()

    if finish {
      // Listeners check the certificates of open connections at this interval.
      try await Task.sleep(for: .seconds(TransportLimits.certificateCheckSeconds))
      Output.write(
        "The old CA is retired. Its certificates are no longer accepted, and their connections are closed.\n"
      )
    } else {
      if !outcome.hasWritten {
        Output.write("A rotation is in progress already; --restart discards its CA.\n")
      }
      Output.write(Self.overlapText)
    }
    if !outcome.unconfirmed.isEmpty {
      Output.write("This was not checked on \(outcome.unconfirmed.joined(separator: ", ")).\n")
    }
  }

  private static let overlapText = """
    Both CAs are trusted, and the new one signs client certificates. Now:
      1. Copy admin.kubeconfig from a member again, and run 'keelsonctl kube user' for each user.
      2. Give all other clients the new kube/ca.crt, and renew the certificates of kubelets.
      3. Restart kube-controller-manager, if there is one: it reads --root-ca-file only once.
      4. When kube-root-ca.crt has both CAs, restart the pods that read it only when they start.
    Then run 'keelsonctl kube rotate-ca --finish'.

    """
}

/// The cluster that a command line names.
private struct ClusterSession: RotatedCluster {
  let session: Session
  let store: KeelsonStore
  /// Whether to go on if a member does not confirm a step.
  let isForced: Bool

  /// The wait for members that do not report their CA. They poll it every second.
  private static let settleSeconds = 2

  func content<Content>(at key: Bytes, _ read: (Bytes) -> Content?) async throws -> (
    value: Content, revision: Revision
  )? {
    try await store.content(at: key, read)
  }

  func forEach(below prefix: Bytes, _ body: (StoredRecord) -> Void) async throws {
    _ = try await mappingFailure { () async throws(StoreFailure) in
      try await store.forEach(below: prefix, body)
    }
  }

  func replace(_ key: Bytes, changedAt revision: Revision, with value: Bytes) async throws -> Bool {
    var change = RecordTransaction(key, changedAt: revision, value: value)
    change.isEssential = true
    let outcome = try await mappingFailure { () async throws(StoreFailure) in
      try await store.commit(change)
    }
    return if case .written = outcome { true } else { false }
  }

  func confirm(_ revision: Revision) async throws -> [String] {
    let members = try await session.credentials {
      $0.revision >= revision
        && (!$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue)
    }
    let silent = members.filter { $0.credentials == nil }.map(\.name)
    if !silent.isEmpty {
      let message =
        "the last step is stored, but not confirmed by \(silent.joined(separator: ", ")). A member applies it when it has caught up"
      guard isForced else {
        throw Failure(
          .error, message + ". If steps remain, run the command again then, or add --force")
      }
      Output.writeError("warning: \(message)\n")
    }
    let unconfirmed = members.filter { $0.credentials?.caRevision == nil }.map(\.name)
    if !unconfirmed.isEmpty { try await Task.sleep(for: .seconds(Self.settleSeconds)) }
    return unconfirmed
  }
}
