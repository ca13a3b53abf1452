import Foundation
import Testing

@testable import keelson

@Suite("A protection that would have no effect stops the start")
struct IgnoredProtectionTests {
  /// Returns the error of a start, or an empty string.
  private func refusal(_ arguments: [String], _ environment: [String: String] = [:]) -> String {
    do { _ = try ServerSettings(FlagValues(arguments, environment: environment)) } catch {
      return error.description
    }
    return ""
  }

  @Test(
    "a misspelt variable is refused with the right name",
    arguments: [
      ("KEELSON_AUDIT_POLICY", "KEELSON_AUDIT_POLICY_FILE"),
      ("KEELSON_LOG_LEVL", "KEELSON_LOG_LEVEL"),
      ("KEELSON_BACKUP_KEYFILE", "KEELSON_BACKUP_KEY_FILE"),
      ("ETCD_TRUSTED_CAFILE", "ETCD_TRUSTED_CA_FILE"),
    ])
  func misspelt(variable: String, meant: String) {
    #expect(refusal([], [variable: "a"]).hasSuffix("did you mean \(meant)?"))
    #expect(refusal(["--help"], [variable: "a"]) == "")
  }

  @Test("the variables of scripts around etcd are no misspellings")
  func scripts() {
    for name in ["ETCD_CERT_DIR", "ETCD_CONF", "ETCD_VERSION", "ETCD_UNSUPPORTED_ARCH"] {
      #expect(refusal([], [name: "a"]) == "", "\(name)")
    }
  }

  @Test(
    "the variables that Kubernetes sets for a Service pass, and hide no misspelling",
    arguments: ["KEELSON", "KEELSON_KUBE", "KEELSON_MIRROR_METRICS"])
  func serviceLinks(service: String) {
    let suffixes = [
      "SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_CLIENT", "PORT", "PORT_2379_TCP",
      "PORT_2379_TCP_ADDR", "PORT_53_UDP_PROTO",
    ]
    var links = Dictionary(uniqueKeysWithValues: suffixes.map { ("\(service)_\($0)", "1") })
    #expect(refusal([], links) == "")

    links["KEELSON_KUBE_CA_FIEL"] = "ca.crt"
    #expect(refusal([], links).contains("KEELSON_KUBE_CA_FIEL"))
    #expect(refusal([], ["\(service)_PORT": "2379"]) != "")
  }

  @Test("a configuration file may repeat a protection, but not drop or change it")
  func configurationFile() throws {
    let path = NSTemporaryDirectory() + "keelson-\(UUID().uuidString).yaml"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try "tls-min-version: TLS1.3\n".write(toFile: path, atomically: true, encoding: .utf8)
    let file = ["--config-file", path]

    for flag in [
      "--tls-min-version=TLS1.2", "--trusted-ca-file=a", "--audit-log-path=-",
      "--enable-proxying=false", "--authorization-config=a", "--backup-target=file:///a",
    ] {
      #expect(refusal(file + [flag]).contains("--config-file replaces"), "\(flag)")
    }
    #expect(refusal(file, ["ETCD_CLIENT_CERT_AUTH": "1"]).contains("--config-file replaces"))
    for flag in ["--tls-min-version=TLS1.3", "--client-cert-auth=0", "--data-dir=a"] {
      #expect(refusal(file + [flag]) == "", "\(flag)")
    }
  }

  @Test(
    "TLS files need a URL with TLS",
    arguments: [
      "--cert-file=c --key-file=k", "--trusted-ca-file=a", "--auto-tls", "--client-crl-file=r",
      "--peer-cert-file=c --peer-key-file=k", "--peer-trusted-ca-file=a", "--peer-auto-tls",
    ])
  func unusedTLS(line: String) {
    #expect(refusal(line.components(separatedBy: " ")).contains("has no https URL"))
  }

  @Test("a member behind a proxy may use TLS only for its connections to peers")
  func proxiedPeers() {
    let flags = ["--peer-trusted-ca-file=a", "--initial-advertise-peer-urls=https://m1:443"]
    #expect(refusal(flags) == "")
  }
}
