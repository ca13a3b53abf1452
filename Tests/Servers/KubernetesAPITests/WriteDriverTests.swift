import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonKubernetesAPI
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

@Suite("The drivers of the write machine in a member")
struct WriteDriverTests {
  private enum Driver: CaseIterable { case transaction, direct, staged }

  /// Returns writes of Services that compete for NodePorts, and of ConfigMaps around the size limit.
  private static func requests(seed: UInt64) throws -> [WriteRequest] {
    var random = SplitMix64(seed: seed)
    return try (0..<80).map { _ in
      let verbs: [WriteRequest.Verb] = [.create, .update, .patch, .configure, .delete]
      let verb = verbs[.random(in: verbs.indices, using: &random)]
      let type: ResourceType = Int.random(in: 0..<3, using: &random) == 0 ? .services : .configMaps
      let name = ByteString("o\(Int.random(in: 0..<3, using: &random))")
      var body = Value.object([
        "apiVersion": "v1", "kind": .string(type.kind),
        "metadata": .object(["name": .string(name)]),
      ])
      if type.isA(.services) {
        let port = Value.object([
          "port": 80, "nodePort": .integer(.random(in: 30_000...30_002, using: &random)),
        ])
        body = body.with("spec", .object(["type": "NodePort", "ports": .array([port])]))
      } else {
        for number in 0..<Int.random(in: 0...80, using: &random) {
          let key = ByteString(repeating: "k", count: 240) + ByteString("\(number)")
          body = body.with(path: ["data", key], "v")
        }
      }
      return try WriteRequest(
        verb, type: type, version: "v1", namespace: "shop", name: verb == .create ? "" : name,
        body: verb == .patch || verb == .delete ? nil : body,
        patch: verb == .patch ? ObjectPatch(.merge, body) : nil, kinds: .kubernetes,
        at: RequestStamp(seconds: 1_800_000_000, random: .random(in: 0 ... .max, using: &random)))
    }
  }

  private static func execute(
    _ request: WriteRequest, by driver: Driver, in context: KubernetesContext
  ) async throws {
    if driver == .transaction {
      let outcome = await withCheckedContinuation { continuation in
        ObjectTransaction(request, of: request.type, in: context.writes, on: .init(context))
          .run { continuation.resume(returning: $0) }
      }
      _ = try outcome.mapError(WriteFailure.rejected).get()
      return
    }

    let store = MemberObjectStore(context)
    let staged = StagedStore(over: store)
    let apply = ServerApply(store: store, user: .storeAdministrator, audit: nil)
    let writer = ObjectWriter(
      driver == .staged ? staged : store, admission: try ServerAdmission(apply, staged),
      checksCRDs: false, now: { 0 })
    let object = ObjectReference(request.type, namespace: "shop", name: request.name)
    _ = try await writer.execute(
      ObjectWrite(request: request, object: object),
      replacing: driver == .staged ? .found(try await staged.record(request.key)) : .unread)
    if driver == .staged { _ = try await store.commit(staged.transaction()) }
  }

  @Test("store equal bytes, or give equal errors", arguments: TestSettings.seeds(1, long: 20))
  func equalResults(seed: UInt64) async throws {
    let replay = Comment(rawValue: TestSettings.replay(seed: seed, filter: "WriteDriverTests"))
    var histories: [[Result<Bytes?, APIError>]] = []
    for driver in Driver.allCases {
      let folder = try TemporaryDirectory()
      var configuration = MemberConfiguration(dataDirectory: folder.path + "/data")
      // This limits a transaction to 16 KiB, which keeps the objects small and the test quick.
      configuration.requestBytes = 16_384 - ProtocolLimits.messageOverheadBytes
      let server = try await TestServer(member: Member.start(configuration: configuration))
      _ = try await server.sendRequest(
        "POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)

      var history: [Result<Bytes?, APIError>] = []
      for request in try Self.requests(seed: seed) {
        do {
          try await Self.execute(request, by: driver, in: server.api.context)
          history.append(.success(server.value(request.key)))
        } catch WriteFailure.rejected(let error) { history.append(.failure(error)) }
      }
      histories.append(history)
      await server.stop()
      withExtendedLifetime(folder) {}
    }

    for (number, result) in histories[0].enumerated() {
      try #require(histories.allSatisfy { $0[number] == result }, "write \(number): \(replay)")
    }
    #expect(
      histories[0].contains {
        if case .failure(let error) = $0 { error.code == 413 } else { false }
      })
  }
}
