internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

/// What a rotation needs from a cluster.
package protocol RotatedCluster {
  /// Reads and decodes the value of a key; nil if it does not exist.
  func content<Content>(at key: Bytes, _ read: (Bytes) -> Content?) async throws -> (
    value: Content, revision: Revision
  )?
  func forEach(below prefix: Bytes, _ body: (StoredRecord) -> Void) async throws
  /// Writes a key unless it has changed since a revision, and returns whether it did.
  func replace(_ key: Bytes, changedAt revision: Revision, with value: Bytes) async throws -> Bool
  /// Waits until the members use a revision of the CA, and returns those that have not shown it.
  func confirm(_ revision: Revision) async throws -> [String]
}

/// Takes the cluster's CA through the stages of `StoredCA.RotationStage`, one stored step at a time.
package struct Rotation<Cluster: RotatedCluster> {
  package enum Goal: Equatable {
    /// Both CAs are trusted, and the new one signs client certificates.
    /// - Parameter restarts: whether to discard the new CA of a rotation that is in progress.
    case overlap(restarts: Bool)
    /// The old CA is retired.
    /// - Parameter checksPods: whether to refuse while a kube-root-ca.crt lacks the new CA.
    case retirement(checksPods: Bool)
  }

  package struct Outcome {
    /// False if the cluster was at the goal already.
    package var hasWritten = false
    /// The members that have not shown that they use the last step.
    package var unconfirmed: [String] = []
  }

  private let cluster: Cluster
  private let goal: Goal
  /// The Unix time.
  private let now: Int64

  package init(of cluster: Cluster, to goal: Goal, now: Int64) {
    self.cluster = cluster
    self.goal = goal
    self.now = now
  }

  private var finishes: Bool { if case .retirement = goal { true } else { false } }

  package func run() async throws -> Outcome {
    var outcome = Outcome()
    var hasRetired = false
    while true {
      guard let (stored, revision) = try await cluster.content(at: StoredCA.key, StoredCA.init)
      else {
        throw Failure(.error, "the cluster has no CA: no member serves the Kubernetes API yet")
      }
      if !stored.isInUse {
        throw Failure(
          .error, "this cluster's CA is not in the store: replace the files of --kube-ca-file")
      }
      // An interrupted run may not have waited for its last step.
      if stored.successor != nil || finishes {
        outcome.unconfirmed = try await cluster.confirm(revision)
      }
      if hasRetired { return outcome }

      if goal == .retirement(checksPods: true) { try await requirePodsTrustSuccessor(of: stored) }
      let discards = goal == .overlap(restarts: true) && !outcome.hasWritten
      guard let next = try step(from: stored, discards: discards) else { return outcome }
      // If another run has written meanwhile, the next round continues from its step.
      if try await cluster.replace(StoredCA.key, changedAt: revision, with: next.encoded) {
        outcome.hasWritten = true
        hasRetired = next.successor == nil
      }
    }
  }

  /// Returns the record after the next step, or nil if the clients' turn has come.
  private func step(from stored: StoredCA, discards: Bool) throws -> StoredCA? {
    var next = stored
    guard let successor = stored.successor, !discards else {
      if finishes {
        throw Failure(
          .error, "no rotation is in progress: the last one is finished, or none was started")
      }
      // Some clients select a CA by its name alone.
      let pair = try CertificateIssuer.makeCA(
        commonName: "keelson-kubernetes@\(now)", validSeconds: StoredCA.validSeconds)
      next.successor = .init(
        certificate: pair.certificate, privateKey: pair.privateKey, stage: .trusted)
      return next
    }
    switch (successor.stage, finishes) {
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
  private func requirePodsTrustSuccessor(of stored: StoredCA) async throws {
    // Under an expired CA, pods are cut off already.
    guard let successor = stored.successor, successor.stage == .signsClients,
      CertificateIssuer.validity(of: stored.certificate)?.contains(now) == true
    else { return }
    let names = try await namespaces(lacking: successor.certificate)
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

  private func namespaces(lacking certificate: Bytes) async throws
    -> [String]
  {
    let wanted = String(decoding: certificate, as: UTF8.self).filter { !$0.isWhitespace }
    let (maps, prefix) = (ResourceType.builtIn("configmaps"), ResourceType.namespaces.prefix())
    var namespaces: [String] = []
    try await cluster.forEach(below: prefix) { record in
      // No publisher updates a terminating namespace.
      if ObjectMetadata(record.value)?.isDeleted == true { return }
      namespaces.append(String(decoding: record.key.dropFirst(prefix.count), as: UTF8.self))
    }

    var lacking: [String] = []
    for name in namespaces {
      let bundle = try await cluster.content(
        at: maps.key(namespace: ByteString(name), name: "kube-root-ca.crt")
      ) {
        StoredValue($0).object?.string("data", "ca.crt").filter { !$0.isWhitespace }
      }
      if let bundle, !bundle.value.contains(ByteString(wanted)) { lacking.append(name) }
    }
    return lacking
  }
}
