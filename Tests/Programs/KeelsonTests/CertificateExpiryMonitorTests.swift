import Foundation
import KeelsonCertificates
import KeelsonTelemetry
import Testing

@testable import keelson

@Suite("Certificate expiry")
struct CertificateExpiryMonitorTests {
  private static let day: Int64 = 86_400
  private let folder = NSTemporaryDirectory() + "keelson-calendar-\(UUID().uuidString)"

  /// Returns an entry for a file with CAs that expire after these numbers of days.
  private func entry(_ role: String, days: [Int64], advice: String? = "renew") throws
    -> CertificateExpiryMonitor.Entry
  {
    var text = Data()
    for days in days {
      let made = try CertificateIssuer.makeCA(
        commonName: "\(role) \(days)", validSeconds: days * Self.day)
      text += made.certificate
    }
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try text.write(to: URL(filePath: folder + "/" + role))
    return CertificateExpiryMonitor.Entry(role: role, file: folder + "/" + role, advice: advice)
  }

  @Test("certificates that expire within 30 days are reported, by the earliest one in each file")
  func warnings() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let calendar = CertificateExpiryMonitor([
      try entry("peer", days: [400, 20]), try entry("server", days: [40]),
      try entry("kubernetes", days: [20], advice: nil),
      CertificateExpiryMonitor.Entry(role: "none", file: folder + "/none", advice: "renew"),
    ])
    let now = Int64(Date().timeIntervalSince1970)
    let soon = calendar.warnings(at: now)
    #expect(soon.map(\.certificate.subject) == ["peer 20"])
    #expect(soon.map(\.isExpired) == [false])
    let later = calendar.warnings(at: now + 21 * Self.day)
    #expect(later.map(\.isExpired) == [true, false])
  }

  @Test("an expired CA is reported once, and daily only if no CA stays valid")
  func authorities() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    // Two CAs with one name, as a renewal leaves them for holders of the older one's certificates, and one with another
    // name.
    var text = Data()
    for (name, days) in [("old and new", 10), ("old and new", 400), ("other", 20)]
      as [(String, Int64)]
    {
      text += try CertificateIssuer.makeCA(
        commonName: name, validSeconds: days * Self.day
      ).certificate
    }
    var entry = try self.entry("client-authority", days: [1])
    try text.write(to: URL(filePath: entry.file))
    entry.isCABundle = true
    let calendar = CertificateExpiryMonitor([entry])
    let now = Int64(Date().timeIntervalSince1970)
    for (day, warned, told) in [
      (1, "other", []), (11, "other", ["old and new"]), (21, nil, ["old and new", "other"]),
      (371, "old and new", ["old and new", "other"]), (401, "old and new", []),
    ] as [(Int64, String?, [String])] {
      let time = now + day * Self.day
      let warnings = calendar.warnings(at: time)
      #expect(warnings.map(\.certificate.subject) == (warned.map { [$0] } ?? []), "day \(day)")
      #expect(warnings.allSatisfy { $0.isExpired == (day == 401) }, "day \(day)")
      #expect(calendar.expiredCAs(at: time).map(\.certificate.subject) == told, "day \(day)")
    }
    let metrics = MetricRegistry()
    calendar.register(in: metrics)
    let end = try #require(metrics.exposition().firstMatch(of: /authority"\} ([0-9.e+]+)/)).1
    #expect(abs((Double(end) ?? 0) - Double(now + 20 * Self.day)) < 60)
  }

  @Test("a metric has the current expiry of each readable file")
  func metric() throws {
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let metrics = MetricRegistry()
    CertificateExpiryMonitor([
      try entry("server", days: [40]),
      CertificateExpiryMonitor.Entry(role: "peer", file: folder + "/none", advice: nil),
    ]).register(in: metrics)
    func end() throws -> Double {
      let sample = try #require(
        metrics.exposition().firstMatch(
          of: /keelson_certificate_end_timestamp_seconds\{certificate="server"\} ([0-9.e+]+)/))
      return try #require(Double(sample.output.1))
    }
    let now = Date().timeIntervalSince1970
    #expect(abs(try end() - now - Double(40 * Self.day)) < 60)
    #expect(!metrics.exposition().contains("\"peer\""))
    _ = try entry("server", days: [80])
    #expect(abs(try end() - now - Double(80 * Self.day)) < 60)
  }

  @Test("the files are found through the flags")
  func files() throws {
    let flags = [
      "--listen-client-urls", "https://127.0.0.1:1", "--listen-kube-urls", "https://127.0.0.1:2",
      "--listen-peer-urls", "https://127.0.0.1:3", "--cert-file", "s", "--key-file", "k",
      "--peer-cert-file", "p", "--peer-key-file", "k", "--peer-trusted-ca-file", "a", "--data-dir",
      "d", "--client-ca-file", "c",
    ]
    let settings = try ServerSettings(FlagValues(flags, environment: [:]))
    #expect(
      CertificateExpiryMonitor(settings).entries.map { "\($0.role) \($0.file)" } == [
        "server s", "peer p", "peer-authority a", "kubernetes d/kube/server.crt",
        "kubernetes-client-authority c",
      ])
    let automatic = try ServerSettings(
      FlagValues(
        ["--listen-client-urls", "https://127.0.0.1:1", "--auto-tls", "--data-dir", "d"],
        environment: [:]))
    #expect(
      CertificateExpiryMonitor(automatic).entries.map(\.file) == ["d/fixtures/client/cert.pem"])
  }
}
