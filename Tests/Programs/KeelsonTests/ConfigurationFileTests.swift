import Foundation
import KeelsonArchive
import KeelsonJobs
import Testing

@testable import keelson

@Suite("The configuration file")
struct ConfigurationFileTests {
  private func values(_ text: String) throws -> [String: String] {
    let file = try ConfigurationFile(Array(text.utf8), path: "etcd.yaml")
    return Dictionary(uniqueKeysWithValues: file.values.map { ($0.flag, $0.value) })
  }

  @Test("has the flags' names as keys, and sections for TLS")
  func keys() throws {
    let read = try values(
      """
      # A member of two.
      name: m1
      data-dir: /var/lib/store
      snapshot-count: 5000
      initial-cluster: m1=http://h:1,m2=http://i:1
      log-outputs: [stderr, /var/log/store.log]
      cipher-suites: [
        TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
      ]
      wal-dir:
      strict-reconfig-check: false
      auto-compaction-retention: "1"
      grpc-keepalive-min-time: 5000000000
      watch-progress-notify-interval: 5s
      experimental-max-learners: 2
      client-transport-security:
        cert-file: server.crt
        key-file: server.key
        client-cert-auth: true
        trusted-ca-file: ca.crt
        allowed-hostname: h
      peer-transport-security:
        cert-file: peer.crt
        allowed-cn: m1
        skip-client-san-verification: true
      """)
    #expect(
      read == [
        "name": "m1", "data-dir": "/var/lib/store", "snapshot-count": "5000",
        "initial-cluster": "m1=http://h:1,m2=http://i:1",
        "log-outputs": "stderr,/var/log/store.log",
        "cipher-suites": "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "strict-reconfig-check": "false", "auto-compaction-retention": "1",
        "grpc-keepalive-min-time": "5000000000ns", "watch-progress-notify-interval": "5s",
        "max-learners": "2", "cert-file": "server.crt", "key-file": "server.key",
        "client-cert-auth": "true", "trusted-ca-file": "ca.crt",
        "client-cert-allowed-hostname": "h", "peer-cert-file": "peer.crt",
        "peer-cert-allowed-cn": "m1", "peer-skip-client-san-verification": "true",
      ])
    #expect(try values("{\"name\": \"m1\"}") == ["name": "m1"])
    #expect(try values("# nothing\n") == [:])
  }

  @Test(
    "invalid content is rejected with its position",
    arguments: [
      ("name: m1\ndata-dri: x", "etcd.yaml:2:1: unknown key data-dri; did you mean data-dir?"),
      ("client-transport-securty: {}", "did you mean client-transport-security?"),
      (
        "client-transport-security:\n  certfile: x",
        "etcd.yaml:2:3: unknown key certfile; did you mean cert-file?"
      ),
      ("client-transport-security:\n  allowed-cn: x", "has no effect in client-transport-security"),
      ("client-transport-security: x", "client-transport-security is a map"),
      ("max-txn-ops: many", "etcd.yaml:1:14: invalid value \"many\" for --max-txn-ops"),
      ("name: [a, b]", "name takes one value, not a list"),
      ("name: {a: b}", "name takes a value, not a map"),
      ("- name", "a map of flags is expected"),
      ("name: a\nname: b", "name"),
      ("name: a\n---\nname: b", "one document is expected"),
      ("name: [a", "etcd.yaml:"),
      ("config-file: other.yaml", "cannot set config-file"),
      ("discovery: https://example.org", "is not supported"),
    ])
  func refusals(text: String, expected: String) {
    #expect { try values(text) } throws: { "\($0)".contains(expected) }
  }

  @Test("takes precedence over everything else, and the ignored settings are reported")
  func precedence() throws {
    let path = NSTemporaryDirectory() + "keelson-\(UUID().uuidString).yaml"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try "name: file\nproxy: 'off'\n".write(toFile: path, atomically: true, encoding: .utf8)
    let environment = ["ETCD_LOG_LEVEL": "debug", "KEELSON_CONFIG_FILE": path]
    let read = try FlagValues(
      ["--name", "flag", "--max-txn-ops=7"], environment: environment)
    #expect(read.text("name") == "file")
    #expect(read.number("max-txn-ops") == 128)
    #expect(read.text("log-level") == "info")
    #expect(read.overriddenFlags == ["log-level", "max-txn-ops", "name"])
    #expect(read.notices.map(\.flag) == ["proxy"])
    #expect { try FlagValues(["--config-file", "/nowhere.yaml"], environment: [:]) } throws: {
      "\($0)" == "--config-file /nowhere.yaml: No such file or directory"
    }
    #expect(try FlagValues(["--config-file", "/nowhere", "--help"], environment: [:]).wantsHelp)
  }

  @Test("older names of flags are known")
  func experimental() throws {
    let read = try FlagValues(
      [
        "--experimental-stop-grpc-service-on-defrag=true",
        "--experimental-watch-progress-notify-interval=5s",
      ], environment: ["ETCD_EXPERIMENTAL_MAX_LEARNERS": "3"])
    #expect(read.text("watch-progress-notify-interval") == "5s")
    #expect(read.number("max-learners") == 3)
    #expect(read.unknownVariables == [])
    #expect(read.notices.map(\.flag) == ["--experimental-stop-grpc-service-on-defrag"])
    #expect(throws: FlagError.self) {
      try FlagValues(["--experimental-name", "x"], environment: [:])
    }
  }

  @Test("the local archive keeps a week unless it is turned off, and takes the flags of a schedule")
  func backups() throws {
    func flags(_ arguments: [String], _ environment: [String: String] = [:]) throws -> BackupFlags {
      try ServerSettings(FlagValues(arguments, environment: environment)).backups
    }
    #expect(try flags([]).localSchedule?.retention.seconds == 604_800)
    #expect(try flags([]).localSchedule?.drills == false)
    #expect(try flags(["--backup-retention=336h"]).localSchedule?.retention.seconds == 1_209_600)
    for flag in ["--backup-target=none", "--unsafe-no-fsync", "--backup-target=file:///b"] {
      #expect(try flags([flag]).localSchedule == nil, "\(flag)")
    }

    for (arguments, reason) in [
      (["--backup-target=none", "--backup-interval", "1h"], "needs --backup-target"),
      (["--backup-key-file", "key"], "needs --backup-target"),
      (["--data-dir=/d", "--backup-target=file:///d/local-archive/"], "needs no setting"),
      (["--backup-interval", "10ms"], "at least 1s"),
      (["--backup-retention", "-3"], "a number of backups such as 28"),
      (["--backup-dir", "b"], "--backup-target"),
    ] {
      #expect { try flags(arguments) } throws: { "\($0)".contains(reason) }
    }
    #expect { try flags([], ["KEELSON_BACKUP_DIR": "b"]) } throws: {
      "\($0)".contains("local archive")
    }
  }
}
