internal import APIMachinery
internal import ArgumentParser
internal import Authorization
internal import Certificates
internal import Documents
internal import KeelsonClient
internal import Manifests
internal import Primitives
internal import Registry
internal import Serialization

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

      Example:
        keelsonctl kube rotate-ca
        keelsonctl kube user ann --out new.kubeconfig
        keelsonctl kube rotate-ca --finish
      """)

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

  /// The wait for members that do not report their CA. They poll it every second.
  private static let settleSeconds = 2

  func run() async throws {
    guard words.isEmpty else {
      throw Failure.badArguments("kube rotate-ca command takes no arguments")
    }
    if finish, restart { throw Failure.badArguments("--finish and --restart exclude each other") }
    let session = try Session(global)
    let store = try encryption.store(session.client)
    var (hasWritten, hasRetired) = (false, false)
    var unconfirmed: [String] = []
    var caveat: String {
      unconfirmed.isEmpty ? "" : "This was not checked on \(unconfirmed.joined(separator: ", ")).\n"
    }
    while true {
      guard let (stored, revision) = try await store.content(at: StoredCA.key, StoredCA.init) else {
        throw Failure(.error, "the cluster has no CA: no member serves the Kubernetes API yet")
      }
      if !stored.isInUse {
        throw Failure(
          .error, "this cluster's CA is not in the store: replace the files of --kube-ca-file")
      }
      // An interrupted run may not have waited for its last step.
      if stored.successor != nil || finish {
        unconfirmed = try await confirm(revision, in: session)
      }
      if hasRetired { break }
      if finish, !ignorePods { try await requirePodsTrustSuccessor(of: stored, in: store) }
      guard let next = try step(from: stored, discards: restart && !hasWritten) else {
        return Output.write(
          (hasWritten ? "" : "A rotation is in progress already; --restart discards its CA.\n")
            + Self.overlapText + caveat)
      }
      let outcome = try await mappingFailure { () async throws(StoreFailure) in
        try await store.commit(
          RecordTransaction(StoredCA.key, changedAt: revision, value: next.encoded))
      }
      if case .written = outcome { (hasWritten, hasRetired) = (true, next.successor == nil) }
    }
    // Listeners check the certificates of open connections at this interval.
    try await Task.sleep(for: .seconds(Limits.certificateCheckSeconds))
    Output.write(
      "The old CA is retired. Its certificates are no longer accepted, and their connections are closed.\n"
        + caveat
    )
  }

  private static let overlapText = """
    Both CAs are trusted, and the new one signs client certificates. Now:
      1. Copy admin.kubeconfig from a member again, and run 'keelsonctl kube user' for each user.
      2. Give all other clients the new kube/ca.crt, and renew the certificates of kubelets.
      3. Restart kube-controller-manager, if there is one: it reads --root-ca-file only once.
      4. When kube-root-ca.crt has both CAs, restart the pods that read it only when they start.
    Then run 'keelsonctl kube rotate-ca --finish'.

    """

  /// Returns the record after the next step, or nil if the clients' turn has come.
  private func step(from stored: StoredCA, discards: Bool) throws -> StoredCA? {
    var next = stored
    guard let successor = stored.successor, !discards else {
      if finish {
        throw Failure(
          .error, "no rotation is in progress: the last one is finished, or none was started")
      }
      // Some clients select a CA by its name alone.
      let pair = try CertificateIssuer.makeCA(
        commonName: "keelson-kubernetes@\(WallClock.seconds)", validSeconds: StoredCA.validSeconds)
      next.successor = .init(
        certificate: pair.certificate, privateKey: pair.privateKey, stage: .trusted)
      return next
    }
    switch (successor.stage, finish) {
    case (.trusted, _): next.successor?.stage = .signsClients
    case (_, false): return nil
    case (.signsClients, true): next.successor?.stage = .signsAll
    case (.signsAll, true):
      (next.certificate, next.privateKey, next.successor) = (
        successor.certificate, successor.privateKey, nil
      )
    }
    return next
  }

  /// Throws if the next step would switch to serving certificates that some pods cannot verify.
  private func requirePodsTrustSuccessor(of stored: StoredCA, in store: KeelsonStore) async throws {
    // Under an expired CA, pods are cut off already.
    guard let successor = stored.successor, successor.stage == .signsClients,
      CertificateIssuer.validity(of: stored.certificate)?.contains(WallClock.seconds) == true
    else { return }
    let names = try await namespaces(lacking: successor.certificate, in: store)
    if names.isEmpty { return }

    let others = names.count > 5 ? " and \(names.count - 5) more" : ""
    throw Failure(
      .error,
      """
      kube-root-ca.crt lacks the new CA in these namespaces, so their pods would lose the API: \
      \(names.prefix(5).joined(separator: ", "))\(others).
      If a kube-controller-manager runs, restart it with a member's current kube/ca.crt as \
      --root-ca-file. Otherwise, see the leader's log. Then restart the pods that read ca.crt only \
      once, and run this command again. --ignore-pods skips this check
      """)
  }

  private func namespaces(lacking certificate: Bytes, in store: KeelsonStore) async throws
    -> [String]
  {
    let wanted = String(decoding: certificate, as: UTF8.self).filter { !$0.isWhitespace }
    let (maps, prefix) = (ResourceType.builtIn("configmaps"), ResourceType.namespaces.prefix())
    var namespaces: [String] = []
    _ = try await mappingFailure { () async throws(StoreFailure) in
      try await store.forEach(below: prefix) { record in
        // No publisher updates a terminating namespace.
        if ObjectMetadata(record.value)?.isDeleted == true { return }
        namespaces.append(String(decoding: record.key.dropFirst(prefix.count), as: UTF8.self))
      }
    }

    var lacking: [String] = []
    for name in namespaces {
      let bundle = try await store.content(
        at: maps.key(namespace: ByteString(name), name: "kube-root-ca.crt")
      ) {
        StoredValue($0).object?.string("data", "ca.crt").filter { !$0.isWhitespace }
      }
      if let bundle, !bundle.value.contains(ByteString(wanted)) { lacking.append(name) }
    }
    return lacking
  }

  /// Waits until the members use a revision of the CA, and returns those that have not shown it.
  private func confirm(_ revision: Revision, in session: Session) async throws -> [String] {
    let members = try await session.credentials {
      $0.revision >= revision
        && (!$0.servesKubernetes || $0.caRevision ?? .max >= revision.rawValue)
    }
    let silent = members.filter { $0.credentials == nil }.map(\.name)
    if !silent.isEmpty {
      let message =
        "the last step is stored, but not confirmed by \(silent.joined(separator: ", ")). A member applies it when it has caught up"
      guard force else {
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
