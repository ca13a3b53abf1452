import Foundation
import KeelsonDocuments
import KeelsonEncryption
import KeelsonHTTPTransport
import KeelsonKMSPluginMock
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@Suite(
  "Encryption at rest", .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct EncryptionAtRestTests {
  private typealias File = EncryptionFile

  private static let (authority, tokenKeys) = (
    "/keelson/kubernetes/authority", "/keelson/kubernetes/token-keys"
  )
  private let old = File.provider("aescbc", "k1")
  private let new = File.provider("secretbox", "k2")

  private func keyName(_ key: String, in cluster: KubernetesCluster) async throws -> String {
    String(EncryptionKeys.keyName(of: try await cluster.stored(key)))
  }

  private func waitForReload(_ count: Int, of cluster: KubernetesCluster) async throws {
    try await waitUntil("the reload: \(cluster.log())", seconds: 60) {
      cluster.log().ranges(of: "configuration is reloaded").count == count
    }
  }

  /// The run without encryption shows that the search finds what is there.
  @Test(
    "no Secret and no key of the cluster is in the data directory, a snapshot or a backup",
    arguments: [true, false])
  func nothingInClearText(encrypts: Bool) async throws {
    let file = try KeyFile(["secrets": [encrypts ? new : File.identity]])
    let (first, second) = (try TemporaryDirectory(), try TemporaryDirectory())
    defer { withExtendedLifetime((first, second)) {} }
    let target = "file://" + first.path
    let cluster = try await KubernetesCluster(
      flags: file.flags + ["--backup-target", target, "--backup-upload-interval=200ms"])
    let marker = "marker-\(UUID().uuidString)"
    try await cluster.createSecret("db", marker).succeeded()
    let manifest =
      "{apiVersion: v1, kind: Secret, metadata: {name: applied}, stringData: {word: \(marker)}}"
    try await cluster.keelsonctl("apply -f -", file, input: manifest).succeeded()
    try await cluster.kubectl("create token default").succeeded()
    try await cluster.keelsonctl("kube rotate-token-key", file).succeeded()
    try await cluster.keelsonctl("kube revoke kubernetes-admin", file).succeeded()
    let keys = try EncryptionKeys(
      EncryptionKeys.text(of: ByteString(file.path)), path: ByteString(file.path))
    let record = try await Value(
      json: keys.decrypt(cluster.stored(Self.authority), at: Array(Self.authority.utf8)).value)
    let signing = try await Value(
      json: keys.decrypt(cluster.stored(Self.tokenKeys), at: Array(Self.tokenKeys.utf8)).value)
    let pems = [record.string("key")] + signing.list("keys").compactMap(\.string)
    let secrets = [marker] + pems.map { String($0.split(separator: "\n")[2]) }

    let folder = cluster.folder.path
    try await cluster.keelsonctl("snapshot save \(folder)/snapshot.db").succeeded()
    try await cluster.keelsonctl(
      "backup create --allow-unencrypted-backups --backup-target file://\(second.path)"
    ).succeeded()
    // A shutdown cancels the first full backup, and gives the last uploads only two seconds.
    let revision = try await cluster.currentRevision()
    try await waitUntil("revision \(revision) in the archive", seconds: 300) {
      let archived = try await cluster.nodes[0].metric("keelson_archive_restorable_revision")
      if archived ?? 0 >= Double(revision) { return true }
      try await Task.sleep(for: .milliseconds(300))
      return false
    }
    // Backups are compressed, so they are searched as snapshots.
    try await cluster.restart(by: SIGTERM) {
      for (name, url) in [("continuous", target), ("full", "file://\(second.path)")] {
        try await cluster.keelsonctl("backup export --backup-target \(url) \(folder)/\(name).db")
          .succeeded()
      }
    }
    #expect(try await cluster.secret("applied") == marker)

    // grep fails if a running member deletes a file meanwhile.
    cluster.kill(member: 0)
    for place in ["m0", "snapshot.db", "continuous.db", "full.db"] {
      for secret in secrets + (place == "m0" ? [] : [String(record.string("token"))]) {
        let found = try await run(
          "/bin/grep", ["-rlF", "--", secret, "\(folder)/\(place)"], seconds: 120)
        #expect(found.code == (encrypts ? 1 : 0), "\(place): \(found)")
      }
    }
  }

  @Test("a key is rotated without a restart, and reencrypt says when the old one can go", .release)
  func rotation() async throws {
    let file = try KeyFile(["secrets": [old]])
    // A local archive would need the old key for a week.
    let cluster = try await KubernetesCluster(flags: file.flags + ["--backup-target=none"])
    for name in ["a", "b", "c"] { try await cluster.createSecret(name).succeeded() }
    let lease = try await cluster.keelsonctl("lease grant 3600").succeeded().words[1]
    try await cluster.keelsonctl("put /registry/secrets/default/b --ignore-value --lease \(lease)")
      .succeeded()
    let snapshot = cluster.folder.path + "/before.db"
    try await cluster.keelsonctl("snapshot save \(snapshot)").succeeded()

    try file.write(["secrets": [new]])
    try await waitUntil("the refusal", seconds: 60) { cluster.log().contains("cannot be reloaded") }
    #expect(try await cluster.secret("a") == "swordfish")
    #expect(
      try await cluster.keelsonctl("kube reencrypt", file).failed(with: "m0 writes with other keys")
    )
    try file.write(["secrets": [new, old]])
    try await waitForReload(1, of: cluster)

    // An update that changes nothing rewrites the object once.
    var revisions: [String] = []
    for verb in ["get secret a", "patch secret a -p {}", "patch secret a -p {}"] {
      revisions.append(
        try await cluster.kubectl(verb + " -o jsonpath={.metadata.resourceVersion}").succeeded())
    }
    #expect(revisions[0] != revisions[1] && revisions[1] == revisions[2])
    let preview = try await cluster.keelsonctl("kube reencrypt --dry-run", file).succeeded()
    #expect(
      preview.contains(
        "3 values would be rewritten\naescbc:v1:k1: still needed by\n  3 values in the store"),
      "\(preview)")
    let report = try await cluster.keelsonctl("kube reencrypt", file).succeeded()
    for key in ["/registry/secrets/default/c", Self.authority] {
      #expect(try await keyName(key, in: cluster) == "secretbox:v1:k2")
    }
    let revision = try #require(
      report.firstMatch(of: /history, until it is compacted to revision (\d+)/), "\(report)"
    ).1
    #expect(!report.contains("in the store"))
    #expect(
      try await cluster.keelsonctl("lease timetolive --keys \(lease)").succeeded().contains(
        "default/b"))
    try await cluster.keelsonctl("compaction \(revision)").succeeded()
    #expect(
      try await cluster.keelsonctl("kube reencrypt", file).succeeded().contains(
        "aescbc:v1:k1: no longer needed by the store"))
    let backups = try TemporaryDirectory()
    defer { withExtendedLifetime(backups) {} }
    let target = "file://" + backups.path
    try await cluster.keelsonctl(
      "backup create --allow-unencrypted-backups --backup-target \(target)"
    )
    .succeeded()
    #expect(
      try await cluster.keelsonctl("kube reencrypt --backup-target \(target)", file).succeeded()
        .hasSuffix(
          "k1: no longer needed\n"))
    #expect(
      try await cluster.keelsonctl("kube reencrypt --snapshot \(snapshot)", file).succeeded()
        .contains("1 backup, the last: \(snapshot)"))

    try file.write(["secrets": [new]])
    try await waitForReload(2, of: cluster)
    try await cluster.restart(by: SIGKILL)
    #expect(try await cluster.secret("c") == "swordfish")
    try await cluster.kubectl("delete secret c").succeeded()
    #expect(
      try await cluster.keelsonctl("kube recover secret/c --yes --snapshot \(snapshot)", file)
        .output.contains("! secret/c in default: it cannot be decrypted (aescbc:v1:k1)"))
  }

  @Test(
    "keelsonctl reads with the configuration, and without it writes nothing in clear text", .release
  )
  func commands() async throws {
    let (file, other) = (try KeyFile(["secrets": [new]]), try KeyFile(["secrets": [old, new]]))
    let cluster = try await KubernetesCluster(flags: file.flags)
    let manifest =
      "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {word: swordfish}}"
    #expect(
      try await cluster.keelsonctl("apply -f -", input: manifest).failed(
        with: "--encryption-provider-config is not set"))
    #expect(
      try await cluster.keelsonctl("apply -f -", other, input: manifest).failed(
        with: "writes with another key"))
    for line in [
      "kube rotate-token-key", "kube user ann --out \(cluster.folder.path)/ann", "kube rotate-ca",
    ] {
      #expect(
        try await cluster.keelsonctl(line).failed(with: "--encryption-provider-config"), "\(line)")
    }
    #expect(
      try await cluster.keelsonctl("get --prefix --keys-only /registry/secrets/").succeeded() == "")
    try await cluster.keelsonctl(
      "apply -f -", input: "{apiVersion: v1, kind: ConfigMap, metadata: {name: plain}}"
    ).succeeded()
    try await cluster.keelsonctl("apply -f -", file, input: manifest).succeeded()
    #expect(
      try await cluster.keelsonctl("apply -f -", file, input: manifest).succeeded().contains(
        "unchanged"))
    for line in [
      "kube get secret db -o yaml", "kube history secret db -o yaml",
      "kube decode /registry/secrets/default/db",
    ] {
      #expect(
        try await cluster.keelsonctl(line, file).succeeded().contains("c3dvcmRmaXNo"), "\(line)")
    }
    for keys in [file, nil] {
      try await cluster.keelsonctl("kube delete secret db", file).succeeded()
      try await cluster.keelsonctl("kube recover secret/db --yes", keys).succeeded()
      #expect(try await cluster.secret("db") == "swordfish")
    }
  }

  @Test("a member without the cluster's keys says so, and is not ready", .release)
  func mismatch() async throws {
    let cluster = try await KubernetesCluster(members: 3)
    try await cluster.createSecret("early").succeeded()
    let (file, wrong) = (
      try KeyFile(["secrets": [new, File.identity]]),
      try KeyFile(["secrets": [File.provider("secretbox", "k2", salt: 1), File.identity]])
    )
    try await cluster.restart(by: SIGTERM, flags: file.flags)
    #expect(
      try await keyName(Self.authority, in: cluster) == "secretbox:v1:k2"
        && cluster.log().contains("earlier backups have it in clear text"))
    try await waitUntil("the running member to notice", seconds: 60) {
      cluster.log(member: 1).contains("--encryption-provider-config is not set")
    }
    #expect(
      try await cluster.kubectl("get --raw /readyz", member: 1).failed(with: "[-]encryption failed")
    )
    #expect(try await cluster.kubectl("get --raw /livez", member: 1).succeeded() == "ok")
    #expect(
      try await cluster.createSecret("late", member: 1).failed(with: "does not fit the cluster's"))

    try await cluster.restart(by: SIGTERM, member: 1, flags: wrong.flags)
    #expect(cluster.log(member: 1).contains("has another secret under its name"))
    #expect(try await cluster.kubectl("get --raw /readyz", member: 1).code != 0)
    try await waitUntil("a write on the first member", seconds: 60) {
      try await cluster.createSecret("late").code == 0
    }
    try wrong.write(["secrets": [new, File.identity]])
    try await waitUntil("the corrected member", seconds: 60) {
      try await cluster.secret("late", member: 1) == "swordfish"
    }
    #expect(try await cluster.secret("early", member: 1) == "swordfish")

    // A member goes back to clear text, and is removed. The others then decide again.
    try await cluster.restart(by: SIGTERM, member: 2, flags: file.flags)
    try wrong.write(["secrets": [File.identity, new]])
    try await waitUntil("the record", seconds: 60) {
      try await cluster.stored("/keelson/kubernetes/encryption").contains(Array("clear text".utf8))
    }
    let manifest = "{apiVersion: v1, kind: Secret, metadata: {name: applied}}"
    #expect(
      try await cluster.keelsonctl("apply -f -", input: manifest).failed(
        with: "would write clear text"))
    let id = try #require(
      try await cluster.keelsonctl("member list").succeeded().firstMatch(of: /(\w+), started, m1,/)
    ).1
    try await waitUntil("the removal", seconds: 60) {
      try await !cluster.keelsonctl("member remove \(id)").failed(with: "unhealthy")
    }
    try await waitUntil("the repaired record", seconds: 60) {
      try await cluster.keelsonctl("apply -f -", file, input: manifest).code == 0
    }
  }

  @Test("Services can be created after the key of their earlier versions is removed")
  func removedKey() async throws {
    let file = try KeyFile(["services": [old, new]])
    let cluster = try await KubernetesCluster(flags: file.flags)
    try await cluster.kubectl("create service clusterip early --tcp=80").succeeded()
    try file.write(["services": [new, old]])
    try await waitUntil("the rewrite", seconds: 60) {
      try await cluster.keelsonctl("kube reencrypt", file).code == 0
    }
    try file.write(["services": [new]])
    try await waitForReload(2, of: cluster)
    try await cluster.kubectl("create service clusterip late --tcp=80").succeeded()
  }

  @Test("a value without its key fails its own requests, and can be deleted")
  func unknownKey() async throws {
    let file = try KeyFile(["secrets": [new]])
    let cluster = try await KubernetesCluster(flags: file.flags)
    try await cluster.keelsonctl("put /registry/secrets/default/lost k8s:enc:aescbc:v1:k9:0123")
      .succeeded()
    for line in ["get secret lost", "get secrets", "delete secret lost"] {
      #expect(
        try await cluster.kubectl(line).failed(
          with: "default/lost cannot be decoded: the value is encrypted with aescbc:v1:k9"),
        "\(line)")
    }
    #expect(
      try await cluster.keelsonctl("kube reencrypt", file).failed(
        with: "1 value cannot be rewritten"))
    try await cluster.createSecret("other").succeeded()
    let options = #"{"ignoreStoreReadErrorWithClusterBreakingPotential": true}"#
    try await cluster.kubectl(
      "delete --raw /api/v1/namespaces/default/secrets/lost -f -".words, input: options
    ).succeeded()
    #expect(try await cluster.kubectl("get secrets -o name").succeeded() == "secret/other\n")
  }

  @Test("a KMS outage affects only its resources, and ends by itself", .release)
  func outage() async throws {
    let folder = try TemporaryDirectory()
    let plugin = try await KMSPluginMock(path: folder.path + "/kms")
    let file = try KeyFile(["secrets": [new], "configmaps": [plugin.provider]])
    let cluster = try await KubernetesCluster(flags: file.flags)
    let uid = try await cluster.kubectl("create serviceaccount owner -o jsonpath={.metadata.uid}")
      .succeeded()
    let owned =
      "{apiVersion: v1, kind: ConfigMap, metadata: {name: early, ownerReferences: [{apiVersion: v1, kind: ServiceAccount, name: owner, uid: \(uid)}]}}"
    try await cluster.kubectl("create -f -".words, input: owned).succeeded()
    plugin.state.health = .down
    try await cluster.restart(by: SIGKILL, flags: [])
    for line in ["get configmap early", "get configmaps", "create configmap late"] {
      #expect(
        try await cluster.kubectl(line).failed(
          with: "the KMS plugin mock at \(plugin.path) failed"), "\(line)")
    }
    #expect(try await cluster.kubectl("get --raw /readyz").succeeded() == "ok")
    try await cluster.createSecret("db").succeeded()
    try await cluster.kubectl("delete serviceaccount owner --cascade=orphan --wait=false")
      .succeeded()
    try await cluster.kubectl("create namespace shop").succeeded()
    try await waitUntil("the controllers", seconds: 60) {
      try await cluster.kubectl("get serviceaccount default -n shop").code == 0
    }
    // The owner waits, because its dependents cannot be known.
    try await cluster.kubectl("get serviceaccount owner").succeeded()
    plugin.state.health = .healthy
    try await waitUntil("the recovery", seconds: 60) {
      try await cluster.kubectl("get configmap kube-root-ca.crt -n shop").code == 0
    }
    try await cluster.kubectl("wait --for=delete serviceaccount/owner").succeeded()
    #expect(
      try await cluster.kubectl("get configmap early -o jsonpath={.metadata.ownerReferences}")
        .succeeded() == "")
  }

  @Test("RBAC, tokens, quotas, policies and the garbage collector work on encrypted objects")
  func everythingEncrypted() async throws {
    let file = try KeyFile(["'*.*'": [File.provider("aesgcm", "k1")]])
    let cluster = try await KubernetesCluster(flags: file.flags)
    for line in [
      "create role reader --verb=get --resource=secrets",
      "create rolebinding reader --role=reader --serviceaccount=default:default",
      "create quota q --hard=secrets=1", "create secret generic db", "create namespace shop",
      "create configmap c -n shop",
    ] { try await cluster.kubectl(line).succeeded() }
    #expect(try await cluster.createSecret("second").failed(with: "exceeded quota"))
    let token = try await cluster.kubectl("create token default").succeeded().trimmingCharacters(
      in: .newlines)
    let account =
      "--kubeconfig=/dev/null --server=https://127.0.0.1:\(cluster.kubePorts[0]) --insecure-skip-tls-verify --token=\(token) "
    try await cluster.kubectl(account + "get secret db").succeeded()
    try await cluster.kubectl("delete rolebinding reader").succeeded()
    #expect(try await cluster.kubectl(account + "get secret db").failed(with: "Forbidden"))
    let uid = try await cluster.kubectl("get secret db -o jsonpath={.metadata.uid}").succeeded()
    let objects = """
      {apiVersion: v1, kind: ConfigMap, metadata: {name: owned, ownerReferences: [{apiVersion: v1, kind: Secret, name: db, uid: \(uid)}]}}
      ---
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p}, spec: {validations: [{expression: "false"}],
       matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}}}
      ---
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: p},
       spec: {policyName: p, validationActions: [Deny]}}
      """
    try await cluster.kubectl("create -f -".words, input: objects).succeeded()
    #expect(
      try await cluster.kubectl("run p --image=i").failed(with: "ValidatingAdmissionPolicy 'p'"))
    for line in [
      "delete secrets --all", "wait --for=delete configmap/owned", "delete namespace shop",
    ] { try await cluster.kubectl(line).succeeded() }
  }
}
