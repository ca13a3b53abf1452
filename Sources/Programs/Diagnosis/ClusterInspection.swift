internal import KeelsonClient
package import KeelsonCommandRuntime
internal import KeelsonDocuments
package import KeelsonEncryption
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// The checks of `cluster check`.
package struct ClusterInspection: Sendable {
  enum Outcome: String {
    case ok, skipped, warning
    case failed = "FAILED"
  }

  package struct Finding: Sendable {
    let subject: String
    let outcome: Outcome
    let text: String

    package var hasFailed: Bool { outcome == .failed }
    package var line: String { "\(outcome.rawValue) \(subject): \(text)\n" }
  }

  typealias Verdict = (outcome: Outcome, text: String)
  typealias Report = (name: String, metrics: MetricsPage)

  private let connector: any ClusterConnector
  private let keys: EncryptionKeys
  private let voterCount: Int
  private let metricsURLs: [String]?
  private let expectsBackups: Bool
  /// The revision at the first response, which the backups must reach.
  var revision: Revision?
  /// Secrets are read only until that has succeeded once.
  private var secrets: Finding?

  private static let pageRecords: Int64 = 100
  private static let kubernetesProblems = [
    "kubernetes_unavailable", "key_mismatch", "kms_down", "controllers_stalled",
  ]
  private static let backupProblems = ["backup_key_mismatch", "archive_lags", "drill_failed"]

  /// - Parameter expectsBackups: whether the user's settings name a backup target.
  package init(
    _ connector: any ClusterConnector, keys: EncryptionKeys, voterCount: Int,
    metricsURLs: [String]?, expectsBackups: Bool
  ) {
    self.connector = connector
    self.keys = keys
    self.voterCount = voterCount
    self.metricsURLs = metricsURLs
    self.expectsBackups = expectsBackups
  }

  /// Repeats the checks until all pass, and returns the last findings; nil if no round has ended.
  package mutating func findings(within wait: Duration) async throws -> [Finding]? {
    let deadline = ContinuousClock.now + wait
    guard var findings = wait > .zero ? await run(until: deadline) : await run() else { return nil }

    var awaited: String?
    while let failed = findings.first(where: \.hasFailed), ContinuousClock.now < deadline {
      if failed.subject != awaited {
        Output.writeError("waiting for \(failed.subject): \(failed.text)\n")
      }
      awaited = failed.subject
      try await Task.sleep(for: .milliseconds(500))
      findings = await run(until: deadline) ?? findings
    }
    return findings
  }

  /// Runs the checks once. Returns nil if they have not ended by the deadline.
  private mutating func run(until deadline: ContinuousClock.Instant) async -> [Finding]? {
    // A task group would wait for a call that cannot be cancelled, such as one to a KMS plugin.
    let (results, continuation) = AsyncStream<(state: Self, findings: [Finding])>.makeStream()
    let work = Task { [self] in
      var state = self
      let findings = await state.run()
      continuation.yield((state, findings))
    }
    let timer = Task {
      try await Task.sleep(until: deadline)
      continuation.finish()
    }
    defer {
      work.cancel()
      timer.cancel()
    }
    guard let result = await results.first(where: { _ in true }) else { return nil }
    self = result.state
    return result.findings
  }

  private mutating func run() async -> [Finding] {
    let reports: [Report]
    do { reports = try await readVoters() } catch {
      return [Self.finding("voters", (.failed, Failure(error).message))]
    }
    let kubernetes = Self.checkKubernetes(reports)
    if secrets?.hasFailed != false {
      secrets = Self.finding(
        "Secrets", await readSecrets(areServed: kubernetes.outcome != .skipped))
    }

    let names = reports.map(\.name).joined(separator: ", ")
    let covered = Self.kubernetesProblems + Self.backupProblems
    return [
      Self.finding("voters", (.ok, "\(reports.count) of \(voterCount) serve (\(names))")),
      Self.finding("Kubernetes API", kubernetes), secrets,
      Self.finding("backups", checkBackups(reports)),
      Self.problems(in: reports) { !covered.contains($0) }
        .map { Self.finding("other problems", (.warning, $0)) },
    ].compactMap(\.self)
  }

  private static func finding(_ subject: String, _ verdict: Verdict) -> Finding {
    let text = String(TerminalText.printable(ByteString(verdict.text)))
    return Finding(subject: subject, outcome: verdict.outcome, text: text)
  }

  private static func problems(in reports: [Report], where isWanted: (String) -> Bool) -> String? {
    let found = reports.flatMap { report in
      report.metrics.problems.filter(isWanted).map { "\(report.name) has \($0)" }
    }
    return found.isEmpty ? nil : found.joined(separator: ", ")
  }

  private func connected<Value>(
    to endpoints: [String]?, _ body: (StoreClient) async throws -> Value
  ) async throws -> Value {
    let client = try connector.client(of: endpoints, observer: nil)
    defer { Task { await client.shutdown() } }
    return try await body(client)
  }

  /// Returns the metrics of the voters. Throws unless all that are expected serve one history.
  private mutating func readVoters() async throws -> [Report] {
    let list = try await connected(to: nil) { try await $0.members() }
    let voters = list.members.filter { !$0.isLearner }.sorted { $0.name < $1.name }
    guard voters.count == voterCount else {
      let urls = voters.flatMap(\.peerURLs).joined(separator: ", ")
      throw Failure(.error, "the cluster has \(voters.count) instead of \(voterCount): \(urls)")
    }

    for voter in voters {
      let label = "\(voter.name) at \(voter.peerURLs.joined(separator: ","))"
      if voter.clientURLs.isEmpty { throw Failure(.error, "\(label) has not started") }
      let header: ResponseHeader
      do {
        header = try await connected(to: voter.clientURLs) { client in
          _ = try await client.checkHealth()
          return try await client.status().header
        }
      } catch {
        throw Failure(.error, "\(label) does not serve: \(Failure(error).message)", cause: error)
      }
      guard header.member == voter.member, header.cluster == list.header.cluster else {
        throw Failure(.error, "another member responds at the client URL of \(label)")
      }
      revision = revision ?? header.revision
    }

    var reports: [Report] = []
    for (name, urls) in metricsURLs?.map({ ($0, [$0]) }) ?? voters.map({ ($0.name, $0.clientURLs) })
    {
      do {
        reports.append((name, try await connected(to: urls) { try await MetricsPage(of: $0) }))
      } catch {
        throw Failure(
          .error, "\(Failure(error).message); --metrics-urls names other addresses", cause: error)
      }
    }
    if let fault = Self.quorumFault(in: reports) { throw Failure(.error, fault) }
    if let fault = try await status(from: voters.map(\.clientURLs))?.quorumFault {
      throw Failure(.error, fault)
    }
    return reports
  }

  /// Has one voter ask all members to prove their progress. Returns nil if all run release 0.4.0.
  private func status(from voters: [[String]]) async throws -> ClusterStatus? {
    for urls in voters {
      do {
        let json = try await connected(to: urls) { try await $0.clusterReport() }
        return ClusterStatus(try Value(json: Bytes(json.utf8)))
      } catch let error as KeelsonError where error.code == .unimplemented {
        continue
      }
    }
    return nil
  }

  /// Returns why a quorum cannot rely on all voters, although they respond.
  static func quorumFault(in reports: [Report]) -> String? {
    if let stalled = reports.first(where: { $0.metrics["disk_stalled"] == 1 }) {
      return "the disk of \(stalled.name) hangs; repair it before you stop or remove another member"
    }
    return problems(in: reports) { $0 == "two_histories" }
  }

  static func checkKubernetes(_ reports: [Report]) -> Verdict {
    if let found = problems(in: reports, where: kubernetesProblems.contains) {
      return (.failed, found)
    }
    if let silent = reports.first(where: { $0.metrics["kube_ca_revision"] == nil }) {
      return (.failed, "\(silent.name) runs a release that does not report it")
    }
    let flag = UniformFlag(
      "--listen-kube-urls", on: reports.map { ($0.name, $0.metrics["kube_ca_revision"] != -1) })
    if flag.isUnused { return (.skipped, "no member has --listen-kube-urls") }
    if let complaint = flag.complaint { return (.failed, complaint) }
    return (.ok, "open on all voters")
  }

  private func readSecrets(areServed: Bool) async -> Verdict {
    guard areServed || keys.isConfigured else { return (.skipped, "no member serves them") }
    var request = RangeRequest(.prefix(keys.prefix.root + Bytes("secrets/".utf8)))
    request.limit = Self.pageRecords
    var count = 0
    do {
      return try await connected(to: nil) { client in
        while true {
          let page = try await client.range(request)
          for record in page.records {
            do throws(EncryptionError) { _ = try keys.decrypt(record.value, at: record.key) } catch
            {
              return (.failed, "\(String(decoding: record.key, as: UTF8.self)): \(error)")
            }
          }
          count += page.records.count
          if count == 0 {
            let prefix = String(decoding: request.keys.key, as: UTF8.self)
            return (.skipped, "there are none under \(prefix); --etcd-prefix selects another place")
          }
          guard page.hasMore, let last = page.records.last else {
            return (.ok, "\(count) of \(count) are readable")
          }
          request.keys.key = last.key + [0]
        }
      }
    } catch {
      return (.failed, Failure(error).message)
    }
  }

  func checkBackups(_ reports: [Report]) -> Verdict {
    let flag = UniformFlag(
      "--backup-target", on: reports.map { ($0.name, $0.metrics["archive_enabled"] == 1) })
    if flag.isUnused, !expectsBackups {
      return (.skipped, "no member has --backup-target")
    }
    if let complaint = flag.complaint { return (.failed, complaint) }
    if let found = Self.problems(in: reports, where: Self.backupProblems.contains) {
      return (.failed, found)
    }

    let leader = reports.first { $0.metrics["archive_active"] == 1 }
    let reached = leader?.metrics["archive_restorable_revision"] ?? 0
    let wanted = revision?.rawValue ?? 1
    guard reached >= wanted else { return (.failed, "revision \(wanted) is not backed up yet") }
    let age = leader?.metrics["archive_check_age_seconds"].map { "\($0) s ago" } ?? "by the leader"
    return (.ok, "revision \(reached) is backed up; the target was checked for losses \(age)")
  }
}
