import Foundation
import KeelsonEtcdAPI
import KeelsonHTTPServer
import KeelsonHTTPTransport
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonReplicaCore
import KeelsonTelemetry
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import keelson

@Suite("The server of the Kubernetes API")
struct KubernetesServerTests {
  private let health = MemberHealth()

  /// Starts a member, whose Kubernetes API is not open yet.
  private func start(in folder: TemporaryDirectory) throws -> (Member, KubernetesServer) {
    let url = "https://127.0.0.1:\(LoopbackPorts.next())"
    let values = try FlagValues(
      [
        "--data-dir", folder.path + "/data", "--listen-kube-urls", String(url), "--log-outputs",
        folder.path + "/log",
      ], environment: [:])
    var settings = try ServerSettings(values)
    settings.api.health = health
    let kubernetes = KubernetesServer(
      settings, keyAuthorizer: nil, auditLog: nil, registry: MetricRegistry(),
      try LogSetup.logger(values)
    ) { _ in }
    return (try Member.start(configuration: settings.member), kubernetes)
  }

  @Test("does not open, and is not ready, once the member has been asked to stop")
  func stop() async throws {
    let folder = try TemporaryDirectory()
    let (member, kubernetes) = try start(in: folder)
    let server = HTTPServer()
    let isReady = Atomic<Bool>(false)
    await kubernetes.stop()
    await kubernetes.open(member, on: server) { isReady.store(true, ordering: .relaxed) }
    let wasReady = isReady.load(ordering: .relaxed)
    #expect(!wasReady)
    #expect(!FileManager.default.fileExists(atPath: folder.path + "/data/kube/server.crt"))
    member.stop()
    await server.shutdown(graceSeconds: 0)
  }

  @Test("writes the administrator's new file as soon as it can, if it could not at first")
  func renewal() async throws {
    let folder = try TemporaryDirectory()
    let (member, kubernetes) = try start(in: folder)
    let server = HTTPServer()
    await kubernetes.open(member, on: server) {}

    let file = folder.path + "/data/kube/admin.kubeconfig"
    // This obstacle stands in for a full disk.
    try FileManager.default.createDirectory(
      atPath: file + ".new", withIntermediateDirectories: false)
    let key = StoredCA.key
    let stored = try #require(member.store.get(key, in: 0..<key.count).record)
    var authority = try #require(StoredCA(stored.value))
    authority.token = "another"
    let change = PutOperation(key: key, value: authority.encoded)
    let result = await withCheckedContinuation { continuation in
      member.propose(.store(.put(change))) { result, _ in continuation.resume(returning: result) }
    }
    _ = try result.get()
    func isWritten() throws -> Bool {
      try String(contentsOfFile: file, encoding: .utf8).contains("token: another")
    }
    try await waitUntil("a failed renewal") { health.isReported(.certificateNotRenewed) }
    #expect(try !isWritten())
    try FileManager.default.removeItem(atPath: file + ".new")
    try await waitUntil("the new file") { try isWritten() }
    try await waitUntil("the end of the problem") { !health.isReported(.certificateNotRenewed) }
    await kubernetes.stop()
    member.stop()
    await server.shutdown(graceSeconds: 0)
  }
}
