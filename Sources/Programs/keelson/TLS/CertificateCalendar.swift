internal import Certificates
internal import Glibc
internal import HTTPTransport
internal import Logging
internal import Member
internal import Telemetry

/// Tells when the certificates end that a member shows and trusts: always as a metric, and in the log at its start and
/// each day from 30 days before. An authority whose place another has taken is told once, when it has ended.
struct CertificateCalendar: Sendable {
  /// A file of certificates.
  struct Entry: Sendable, Equatable {
    /// What the member has it for; a label of the metric.
    var role: String
    var file: String
    /// What to do before it ends; nil where the member renews it by itself.
    var advice: String?
    /// Whether it holds authorities, each of which counts for itself; else the certificates need each other.
    var holdsAuthorities = false
  }

  /// A certificate that ends soon, or has ended.
  struct Warning {
    var entry: Entry
    var certificate: CertificateDetails
    var secondsLeft: Int64
    var advice: String

    var hasEnded: Bool { secondsLeft < 0 }

    var metadata: Logger.Metadata {
      [
        "certificate": "\(entry.role)", "file": "\(entry.file)",
        "subject": "\(certificate.subject)",
        "end": "\(CertificateDetails.moment(certificate.end))",
        "days": "\(max(0, secondsLeft / 86_400))", "advice": "\(advice)",
      ]
    }
  }

  let entries: [Entry]
  /// The self-signed certificates, which `follow` keeps valid.
  private var automatic: [AutomaticTLS] = []

  private static let warningSeconds: Int64 = 30 * 86_400
  private static let renewal =
    "put the renewed file in its place, which needs no restart; keelsonctl cluster renew makes those of keelsonctl"
    + " cluster bootstrap"
  private static let another =
    "restart the member to replace it now; otherwise it is replaced just before it expires"

  init(_ entries: [Entry]) { self.entries = entries }

  init(_ settings: ServerSettings) {
    let peers = settings.peers
    let shown = peers.serverTLS?.certificateFile
    func entry(
      _ role: String, _ file: String?, _ advice: String?, holdsAuthorities: Bool = false
    ) -> Entry? {
      file.map {
        Entry(role: role, file: $0, advice: advice, holdsAuthorities: holdsAuthorities)
      }
    }
    let all = [
      entry("server", settings.tls?.certificateFile, Self.renewal),
      entry("server", settings.automaticTLS?.certificateFile, Self.another),
      entry(
        "client-authority", settings.tls?.authorityFile, Self.renewal, holdsAuthorities: true),
      entry("peer", shown, Self.renewal),
      entry("peer", peers.automaticTLS?.certificateFile, Self.another),
      entry(
        "peer-client", peers.clientTLS?.certificateFile.flatMap { $0 == shown ? nil : $0 },
        Self.renewal),
      entry(
        "peer-authority", peers.clientTLS?.authorityFile, Self.renewal, holdsAuthorities: true),
      entry(
        "kubernetes",
        settings.kubernetesURLs.isEmpty ? nil : settings.member.dataDirectory + "/kube/server.crt",
        nil),
      entry(
        "kubernetes-client-authority", settings.kubernetesAccess.clientAuthorityFile, Self.renewal,
        holdsAuthorities: true),
    ]
    entries = all.compactMap { $0 }
    automatic = [settings.automaticTLS, peers.automaticTLS].compactMap { $0 }
  }

  /// The certificate by whose end a file has to be renewed; nil if it cannot be read now.
  ///
  /// An authority does not count if a later one has its name, nor when it has ended, as long as another lasts.
  private func first(in entry: Entry, at now: Int64) -> CertificateDetails? {
    guard let all = try? CertificateDetails.file(entry.file) else { return nil }
    guard entry.holdsAuthorities else { return all.min { $0.end < $1.end } }
    let newest = all.filter { one in !all.contains { $0.name == one.name && $0.end > one.end } }
    return newest.filter { $0.end >= now }.min { $0.end < $1.end }
      ?? newest.max { $0.end < $1.end }
  }

  /// Authorities that have ended while others of their file last.
  func outlived(at now: Int64) -> [Warning] {
    entries.filter(\.holdsAuthorities).flatMap { entry in
      let all = (try? CertificateDetails.file(entry.file)) ?? []
      if !all.contains(where: { $0.end >= now }) { return [Warning]() }
      return all.filter { $0.end < now }.map {
        Warning(
          entry: entry, certificate: $0, secondsLeft: $0.end - now,
          advice: "take it out of the file when you renew that")
      }
    }
  }

  /// Adds the ends to the metrics of the process. The files are read whenever they are asked for.
  func register(in metrics: MetricRegistry) {
    metrics.collected(
      "keelson_certificate_end_timestamp_seconds",
      help: "The earliest expiry date of the certificates in a file, Unix time."
    ) {
      let now = Int64(time(nil))
      return entries.compactMap { entry in
        first(in: entry, at: now).map { ([("certificate", entry.role)], Double($0.end)) }
      }
    }
  }

  /// Logs when they end, and each day which of them do so soon. Reissues the self-signed ones when necessary.
  func follow(_ logger: Logger) {
    if entries.isEmpty { return }
    for certificate in automatic { Task { try await certificate.follow(logger) } }
    let now = Int64(time(nil))
    var ends: Logger.Metadata = [:]
    for entry in entries {
      if let first = first(in: entry, at: now) {
        ends[entry.role] = "\(CertificateDetails.moment(first.end))"
      }
    }
    if !ends.isEmpty { logger.info("certificates are valid until", metadata: ends) }
    for note in outlived(at: now) {
      logger.info("an authority has ended, and others are valid", metadata: note.metadata)
    }
    Task {
      while true {
        for warning in warnings(at: Int64(time(nil))) {
          if warning.hasEnded {
            logger.error("a certificate has ended", metadata: warning.metadata)
          } else {
            logger.warning("a certificate ends soon", metadata: warning.metadata)
          }
        }
        try await Task.sleep(for: .seconds(86_400))
      }
    }
  }

  /// Those that end within 30 days.
  func warnings(at now: Int64) -> [Warning] {
    entries.compactMap { entry in
      guard let advice = entry.advice, let first = first(in: entry, at: now),
        first.end - now < Self.warningSeconds
      else { return nil }
      return Warning(
        entry: entry, certificate: first, secondsLeft: first.end - now, advice: advice)
    }
  }
}
