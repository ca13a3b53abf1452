import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Access to a backup target", .release,
  .enabled(if: ObjectStorage.isInstalled, ObjectStorage.reason))
struct TargetAccessTests {
  private func write(_ text: String, to name: String, in storage: ObjectStorage) throws -> String {
    let path = "\(storage.folder.path)/\(name)"
    try text.write(toFile: path, atomically: true, encoding: .utf8)
    return path
  }

  @Test("each mistake gets a message with its cause, and leaves no data directory")
  func mistakes() async throws {
    let storage = try await ObjectStorage()
    let cluster = try await ArchivingCluster.started(
      target: storage.target(), keyFile: storage.keyFile)
    try await cluster.archive()
    let (target, key) = (
      ["--backup-target", storage.target()], ["--backup-key-file", storage.keyFile]
    )
    let other = try write(Data(count: 32).base64EncodedString(), to: "other", in: storage)
    func place(_ old: String, _ new: String) -> [String] {
      ["--backup-target", storage.target().replacing(old, with: new)] + key
    }
    let cases: [(flags: [String], variables: [String: String], message: String)] = [
      (target + ["--backup-key-file", other], [:], "has the wrong key"),
      (target, [:], "no key file is given"),
      (
        target + ["--backup-key-file", try write("short\n", to: "short", in: storage)], [:],
        "short:1: a key must be 32 bytes"
      ),
      (
        target + key, ["AWS_SECRET_ACCESS_KEY": "wrong"],
        "the credentials from the environment are wrong"
      ),
      (
        target + key, ["AWS_ACCESS_KEY_ID": "unknown"],
        "the credentials from the environment are wrong"
      ),
      (target + key, ["AWS_ACCESS_KEY_ID": ""], "but no AWS_ACCESS_KEY_ID"),
      (place("s3://backups", "s3://missing"), [:], "the bucket missing does not exist"),
      (
        ["--backup-target", "file://\(storage.folder.path)/unmounted"], [:],
        "unmounted does not exist"
      ),
      (place("prod", "test"), [:], "has no backups"),
      (place("\(storage.port)", "\(LoopbackPorts.next())"), [:], "cannot be reached"),
      (place("region", "regoin"), [:], "the option regoin is unknown"),
      (target + key + ["--at", "2020-01-01T00:00:00Z"], [:], "is before the first backup"),
      (target + key + ["--revision", "99"], [:], "revision 99 is not in the archive"),
    ]
    let directory = storage.folder.path + "/data"
    for (flags, variables, message) in cases {
      let result = try await attempt(
        ["backup", "restore", "--data-dir", directory] + flags,
        environment: ObjectStorage.environment.merging(variables) { $1 })
      #expect(result.code != 0 && result.errors.contains(message), "\(message): \(result.errors)")
      #expect(!FileManager.default.fileExists(atPath: directory), "\(message)")
    }
    // The bucket's own region is followed.
    #expect(try await ListedTimeline.all(place("home-1", "other-2")).count == 1)
  }

  @Test(
    "a clock that is off is named, and stops only deletions",
    .enabled(if: SteppedClock.library != nil, "faketime is not installed"))
  func clock() async throws {
    let storage = try await ObjectStorage()
    _ = try await ArchivingCluster.started(target: storage.target(), keyFile: storage.keyFile)
    let clock = try SteppedClock(in: storage.folder.path)
    try clock.set(secondsAhead: 7_200)
    for (words, code) in [
      (["verify"], 0), (["prune", "--backup-retention", "1h", "--yes"], 1 as Int32),
    ] {
      let command =
        try clock.wrapper + [Programs.ours("keelsonctl"), "backup"] + words + storage.flags
      let result = try await run(
        command[0], Array(command.dropFirst()), environment: ObjectStorage.environment, seconds: 120
      )
      #expect(
        result.code == code && result.errors.contains(/clock is 7\d{3} s ahead of/),
        "\(result.errors)")
    }
  }

  @Test("credentials come from each source of the AWS SDKs")
  func credentials() async throws {
    let storage = try await ObjectStorage()
    let (mock, token) = (
      "http://127.0.0.1:\(storage.proxyPort)", try write("mock-token\n", to: "token", in: storage)
    )
    let shared =
      "[default]\r\naws_access_key_id=no\r\n[backup]\r\naws_access_key_id = \(ObjectStorage.keyID)\r\n"
      + "aws_secret_access_key = \(ObjectStorage.secret)\r\n"
    let identity = [
      "AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ROLE_ARN": "arn:aws:iam::1:role/a",
      "AWS_ENDPOINT_URL_STS": mock + "/_sts",
    ]
    let cases: [([String: String], String)] = [
      (identity, "has no backups"),
      (
        identity.merging(["AWS_ROLE_ARN": "other"]) { $1 },
        "STS refused to issue S3 credentials: InvalidIdentityToken"
      ),
      (
        [
          "AWS_SHARED_CREDENTIALS_FILE": try write(shared, to: "shared", in: storage),
          "AWS_PROFILE": "backup",
        ], "has no backups"
      ),
      (
        [
          "AWS_CONTAINER_CREDENTIALS_FULL_URI": mock + "/_container",
          "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token,
        ], "has no backups"
      ),
      (
        ["AWS_CONTAINER_CREDENTIALS_FULL_URI": mock + "/_container"],
        "the container endpoint refused"
      ),
      (
        ["AWS_EC2_METADATA_DISABLED": "false", "AWS_EC2_METADATA_SERVICE_ENDPOINT": mock],
        "has no backups"
      ),
      (
        [
          "AWS_CONFIG_FILE": try write("[default]\nsso_session = a\n", to: "sso", in: storage),
          "AWS_CONTAINER_CREDENTIALS_FULL_URI": mock + "/_container",
          "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": token,
        ], "has sso_session, which Keelson does not support"
      ),
      (["AWS_EC2_METADATA_SERVICE_ENDPOINT": mock], "there are no S3 credentials"),
    ]
    for (variables, message) in cases {
      let environment = ObjectStorage.withoutCredentials.merging(variables) { $1 }
      let result = try await attempt(["backup", "list"] + storage.flags, environment: environment)
      #expect(result.errors.contains(message), "\(variables): \(result.errors)")
    }
  }

  @Test("proxies, private CAs and virtual-hosted buckets work", arguments: [true, false])
  func network(usesTLS: Bool) async throws {
    let storage = try await ObjectStorage(usesTLS: usesTLS)
    let cluster = try ArchivingCluster()
    try await cluster.start()
    // Only the proxy knows these hosts.
    func create(
      _ options: String, host: String = "s3.test", user: String = "ann:p%40ss"
    ) async throws -> Finished {
      let proxy = [
        usesTLS ? "HTTPS_PROXY" : "HTTP_PROXY": "http://\(user)@127.0.0.1:\(storage.proxyPort)"
      ]
      let target =
        "s3://backups?region=home-1&endpoint=\(usesTLS ? "https" : "http")://\(host):9000&"
        + options
      return try await attempt(
        cluster.endpoints + [
          "backup", "create", "--allow-unencrypted-backups", "--backup-target", target,
        ],
        environment: ObjectStorage.environment.merging(proxy) { $1 })
    }
    let trusted = usesTLS ? "ca-file=\(storage.folder.path)/ca.crt" : "addressing=virtual"
    let created = try await create(trusted)
    #expect(created.code == 0, "\(created.errors)")
    guard usesTLS else { return }
    #expect(try await create("").errors.contains("for a private CA"))
    #expect(try await create(trusted, host: "192.0.2.1").code == 0)
    // The certificate also has the address of the proxy.
    #expect(try await create(trusted, host: "192.0.2.2").errors.contains("is for another name"))
    #expect(
      try await create(trusted, user: "bob:x").errors.contains(
        "the proxy refused the connection: 407"))
  }
}
