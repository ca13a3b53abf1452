import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// A MinIO server with the bucket `backups`, a fault proxy in front of it, and a key file.
final class ObjectStorage: Sendable {
  static let isInstalled = (try? Programs.peer("minio/bin/minio")) != nil
  static let reason: Comment = "there is no MinIO: install micromamba, and run `make test`"
  static let keyID = "tester"
  static let secret = "secret/with+signs"

  let folder: TemporaryDirectory
  let port = LoopbackPorts.next()
  let proxyPort = LoopbackPorts.next()
  private let processes: [ChildProcess]

  /// The variables that keep a client away from this machine's credentials and from the metadata service.
  static let withoutCredentials = [
    "AWS_EC2_METADATA_DISABLED": "true", "AWS_ACCESS_KEY_ID": "", "AWS_SECRET_ACCESS_KEY": "",
    "AWS_SESSION_TOKEN": "",
    "AWS_PROFILE": "", "AWS_WEB_IDENTITY_TOKEN_FILE": "",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI": "", "AWS_CA_BUNDLE": "", "HOME": "/nonexistent",
    "NO_PROXY": "", "no_proxy": "",
  ]
  static let environment = withoutCredentials.merging([
    "AWS_ACCESS_KEY_ID": keyID, "AWS_SECRET_ACCESS_KEY": secret,
  ]) { $1 }

  /// - Parameter usesTLS: whether MinIO has a certificate for `s3.test` and 192.0.2.1, from the CA `ca.crt` in `folder`.
  init(usesTLS: Bool = false) async throws {
    let folder = try TemporaryDirectory()
    self.folder = folder
    for path in ["minio/backups", "certs"] {
      try FileManager.default.createDirectory(
        atPath: "\(folder.path)/\(path)", withIntermediateDirectories: true)
    }
    if usesTLS {
      for words in [["ca"], ["server", "s3.test", "127.0.0.1", "192.0.2.1"]] {
        try await control(["pki"] + words + ["--dir", folder.path])
      }
      try FileManager.default.copyItem(
        atPath: folder.path + "/server.crt", toPath: folder.path + "/certs/public.crt")
      try FileManager.default.copyItem(
        atPath: folder.path + "/server.key", toPath: folder.path + "/certs/private.key")
    }
    let minio = try ChildProcess(
      try Programs.peer("minio/bin/minio"),
      [
        "server", "--address", "127.0.0.1:\(port)", "--certs-dir", folder.path + "/certs",
        folder.path + "/minio",
      ],
      environment: [
        "MINIO_ROOT_USER": Self.keyID, "MINIO_ROOT_PASSWORD": Self.secret, "MINIO_UPDATE": "off",
        "MINIO_BROWSER": "off",
        "MINIO_CALLHOME_ENABLE": "off", "MINIO_DOMAIN": "s3.test", "MINIO_SITE_REGION": "home-1",
      ], in: folder.path)
    let proxy = try ChildProcess(
      try Programs.peer("python/bin/python3"),
      [
        Programs.packageRoot + "/Tests/System/Python/mocks/s3_fault_proxy.py", "\(proxyPort)",
        "\(port)", Self.keyID, Self.secret,
      ],
      in: folder.path)
    processes = [minio, proxy]
    try await waitUntil("MinIO and the proxy: \(minio.errors)\(proxy.errors)", seconds: 90) {
      (minio.output + minio.errors).contains("API: http") && proxy.output.contains("ready")
    }
    try addKey()
  }

  var keyFile: String { folder.path + "/keys" }

  /// The target, with a prefix that needs percent-encoding.
  func target(throughProxy: Bool = false) -> String {
    "s3://backups/caf%C3%A9%20+/prod?region=home-1&endpoint=http://127.0.0.1:\(throughProxy ? proxyPort : port)"
  }

  /// The flags of `keelsonctl` for the target.
  var flags: [String] { ["--backup-target", target(), "--backup-key-file", keyFile] }

  /// Puts a new key in front, which makes the leader take a full backup.
  func addKey() throws {
    let key = Data((0..<32).map { _ in .random(in: .min ... .max) }).base64EncodedString()
    let old = (try? String(contentsOfFile: keyFile, encoding: .utf8)) ?? ""
    try "\(key)\n\(old)".write(toFile: keyFile, atomically: true, encoding: .utf8)
  }

  func inject(_ fault: String) async throws { _ = try await fetch("/_fault/\(fault)") }

  /// How often the current fault has struck.
  func strikes() async throws -> Int { Int(try await fetch("/_count")) ?? 0 }

  private func fetch(_ path: String) async throws -> String {
    try await HTTPConnection.get(path, port: proxyPort).text
  }
}

/// What `keelsonctl backup list` prints for one timeline.
struct ListedTimeline: Decodable {
  struct Range: Decodable { let fromRevision, toRevision: Int64 }
  struct Backup: Decodable { let id, schedule: String }

  let timeline: String
  let ranges: [Range]
  let backups: [Backup]
  let segments: Int
  let problems: [String]

  static func all(_ flags: [String]) async throws -> [ListedTimeline] {
    let json = try await control(["backup", "list", "-w", "json"] + flags)
    return try JSONDecoder().decode([String: [ListedTimeline]].self, from: Data(json.utf8))[
      "timelines"] ?? []
  }
}

/// Runs `keelsonctl` with credentials for the storage.
func attempt(
  _ words: [String], input: String = "", environment: [String: String] = ObjectStorage.environment
) async throws -> Finished {
  try await run(
    try Programs.ours("keelsonctl"), words, input: input, environment: environment, seconds: 120)
}

/// Runs `keelsonctl`, and returns its output. Throws if it fails.
@discardableResult
func control(_ words: [String]) async throws -> String {
  let result = try await attempt(words)
  guard result.code == 0 else {
    throw HarnessError("\(words.joined(separator: " ")): \(result.output)\(result.errors)")
  }
  return result.output
}
