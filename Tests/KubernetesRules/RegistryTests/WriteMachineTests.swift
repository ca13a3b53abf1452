import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

private let transactionBytesMax = 4_096
private let quotaKey = ResourceType.resourceQuotas.key(namespace: "default", name: "q")
private let lostResponse = APIError(504, "Timeout", "the response was lost")

private func request(
  _ verb: WriteRequest.Verb, _ name: ByteString, data: Value = .emptyObject, random: UInt64 = 0
) throws(APIError) -> WriteRequest {
  let body = Value.object([
    "apiVersion": "v1", "kind": "ConfigMap", "data": data,
    "metadata": .object(["name": .string(name), "namespace": "default"]),
  ])
  return try WriteRequest(
    verb, type: .configMaps, version: "v1", namespace: "default", name: verb == .create ? "" : name,
    body: verb == .patch || verb == .delete ? nil : body,
    patch: verb == .patch ? ObjectPatch(.merge, body) : nil, kinds: .kubernetes,
    at: RequestStamp(seconds: 1_800_000_000, random: UInt128(random)))
}

/// A store in which other clients write just before a commit, and responses get lost.
private struct UnreliableStore: MemoryDriver {
  var store = MemoryStore()
  /// Each of them precedes one commit that would succeed without it.
  var rivals: [WriteRequest] = []
  var losesResponse = false
  var conflicts = 0

  init(_ server: ObjectServer) {
    store.countsQuotas = false
    for (key, record) in server.records { store.put(key, record.value) }
  }

  var maps: [Bytes: Bytes] {
    store.records.filter { $0.key.starts(with: ResourceType.configMaps.prefix()) }
      .mapValues(\.value)
  }

  /// Limits the ConfigMaps to three, and counts them as the quota controller would.
  mutating func countQuota() {
    let quota = json(
      """
      {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "q", "namespace": "default"},
       "spec": {"hard": {"configmaps": "3"}},
       "status": {"hard": {"configmaps": "3"}, "used": {"configmaps": "\(maps.count)"}}}
      """)
    store.put(quotaKey, quota.json)
  }

  func records(for request: WriteRequest) -> WriteMachine.Records { store.records(for: request) }

  func replies(to calls: WebhookCalls) -> WebhookReplies { Self.replies(to: calls) }

  /// The webhook denies objects with the key `denied`, and labels the others.
  static func replies(to calls: WebhookCalls) -> WebhookReplies {
    let label = #"[{"op": "add", "path": "/metadata/labels", "value": {"seen": "yes"}}]"#
    return calls.replies(
      admission: { call in
        let isDenied = text(call.body).contains(#""denied""#)
        return WebhookTests.received(
          call, isDenied ? #""allowed": false"# : WebhookTests.patch(label))
      }, conversion: { _ in .none("no webhook") })
  }

  mutating func commit(_ transaction: RecordTransaction) throws(APIError) -> WriteMachine.Event {
    if holds(transaction), let rival = rivals.popLast() {
      _ = try? store.execute(rival, transactionBytes: transactionBytesMax)
      if !holds(transaction) { conflicts += 1 }
    }
    guard holds(transaction) else {
      return .conflict(store.records[transaction.conditions[0].key], elapsed: .zero)
    }
    let event = store.commit(transaction)
    if losesResponse { throw lostResponse }
    return event
  }

  private func holds(_ transaction: RecordTransaction) -> Bool {
    transaction.conditions.allSatisfy {
      $0.state == .changed(at: store.records[$0.key]?.modRevision ?? .zero)
    }
  }
}

/// An `UnreliableStore` as a client sees it.
private final class RemoteStore: WritableObjectStore, @unchecked Sendable {
  var state: UnreliableStore
  let transactionBytes = transactionBytesMax

  init(_ state: UnreliableStore) { self.state = state }

  func record(_ key: Bytes, revision: Revision) -> StoredRecord? { state.store.records[key] }

  func records(prefix: Bytes, from key: Bytes, limit: Int, revision: Revision)
    throws(StoreFailure) -> RecordPage
  {
    try state.store.records(prefix: prefix, from: key, limit: limit)
  }

  func records(at keys: [Bytes]) -> [StoredRecord] {
    state.store.records.values.filter { record in
      keys.contains {
        record.key == $0 || $0.last == UInt8(ascii: "/") && record.key.starts(with: $0)
      }
    }
  }

  func commit(_ transaction: RecordTransaction) throws(StoreFailure) -> WriteOutcome {
    switch try? state.commit(transaction) {
    case .committed(let revision)?: .written(revision)
    case .conflict(let record, _)?: .conflict(record)
    default: throw StoreFailure(lostResponse.message, isFinal: true)
    }
  }
}

/// Admits as a member does, with quotas and webhooks.
private struct MemberAdmission: WriteAdmission {
  let store: any WritableObjectStore
  var user: UserInfo { .storeAdministrator }
  var policies: AdmissionPolicies? { nil }
  var serviceRanges: ServiceRanges.Flags? { nil }

  func authorize(_ verb: ByteString, _ object: ObjectReference) {}

  func prepare(_ request: inout WriteRequest, _ records: inout WriteMachine.Records) async {
    guard request.quotaNamespace(exists: records.current != nil) != nil else { return }
    let quotas = (try? await store.records(at: [quotaKey])) ?? []
    records.quotas = NamespaceQuotas(quotas, for: request, hasController: false)
  }

  func supervise(
    _ write: ObjectWrite, exists: Bool, _ makePlan: () throws(APIError) -> WritePlan
  ) throws(APIError) -> WritePlan {
    try makePlan()
  }

  func makeWebhookCaller() -> WebhookCaller { { .success(UnreliableStore.replies(to: $0)) } }
}

@Suite("The write machine")
struct WriteMachineTests {
  private enum Driver: CaseIterable {
    case memory, remote, staged

    /// Returns the status of the write, or its error.
    func execute(_ request: WriteRequest, in remote: RemoteStore) async -> ByteString {
      do {
        if self == .memory {
          return
            "\(try remote.state.execute(request, transactionBytes: transactionBytesMax).plan.status)"
        }
        if self == .remote { return "\(try await Self.write(request, to: remote, .unread))" }
        while true {
          let staged = StagedStore(over: remote)
          let current = try await staged.record(request.key)
          let status = try await Self.write(request, to: staged, .found(current))
          let batch = try staged.transaction()
          if batch.writes.isEmpty { return "\(status)" }
          if case .written = try remote.commit(batch) { return "\(status)" }
        }
      } catch WriteFailure.rejected(let error), let error as APIError {
        return error == lostResponse ? "lost" : "\(error.code) \(error.message)"
      } catch { return "lost" }
    }

    private static func write(
      _ request: WriteRequest, to store: any WritableObjectStore,
      _ current: WriteMachine.CurrentRecord
    ) async throws(WriteFailure) -> Int {
      let object = ObjectReference(request.type, namespace: "default", name: request.name)
      return try await ObjectWriter(
        store, admission: MemberAdmission(store: store), checksCRDs: false, now: { 0 }
      ).execute(ObjectWrite(request: request, object: object), replacing: current).plan.status
    }
  }

  /// Returns a write whose object is small, too large with its `managedFields`, or too large.
  private static func randomRequest(_ random: inout SplitMix64) throws -> WriteRequest {
    let verbs: [WriteRequest.Verb] = [.create, .create, .update, .patch, .configure, .delete]
    var data = Value.Object()
    for number in 0..<Int.random(in: 0...60, using: &random) {
      data[ByteString(repeating: "k", count: 60) + "\(number)"] = "v"
    }
    data[Int.random(in: 0..<8, using: &random) == 0 ? "denied" : "padding"] =
      .string(ByteString(repeating: "x", count: .random(in: 0..<70, using: &random)))
    return try request(
      verbs[.random(in: verbs.indices, using: &random)],
      "m\(Int.random(in: 0..<5, using: &random))",
      data: .object(data), random: random.next())
  }

  @Test(
    "gives equal results with all drivers, through conflicts, webhooks, quotas and lost responses",
    arguments: TestSettings.seeds(1, long: 10))
  func drivers(seed: UInt64) async throws {
    let replay = Comment(rawValue: TestSettings.replay(seed: seed, filter: "WriteMachineTests"))
    var random = SplitMix64(seed: seed)
    var server = ObjectServer()
    let webhook = WebhookTests.webhook("label", operations: #""CREATE", "UPDATE""#)
    try #require(
      server.post(WebhookTests.configuration("c", [webhook], changes: true)).status == 201)
    let stores = Driver.allCases.map { _ in RemoteStore(UnreliableStore(server)) }
    var seen: Set<ByteString> = []

    for _ in 0..<300 {
      var write = try Self.randomRequest(&random)
      if Bool.random(using: &random) { write.policies = server.policies }
      // The rival that comes last may write any object, and so use up the quota.
      let rivals = try (0..<Int.random(in: 0...3, using: &random)).map { number in
        let mark = Value.object(["rival": .string("\(random.next())")])
        return number == 0
          ? try Self.randomRequest(&random) : try request(.patch, write.name, data: mark)
      }
      let losesResponse = Int.random(in: 0..<8, using: &random) == 0

      var results: [ByteString] = []
      for (driver, store) in zip(Driver.allCases, stores) {
        store.state.countQuota()
        (store.state.rivals, store.state.losesResponse) = (rivals, losesResponse)
        results.append(await driver.execute(write, in: store))
      }
      let maps = stores[0].state.maps
      try #require(Set(results).count == 1, "\(results) \(replay)")
      try #require(stores.allSatisfy { $0.state.maps == maps }, replay)
      #expect(maps.count <= 3, replay)
      #expect(maps.values.allSatisfy { $0.count < transactionBytesMax }, replay)

      seen.insert(ByteString(results[0].prefix(4)))
      if maps.values.contains(where: { !text($0).contains("FieldsV1") }) { seen.insert("bare") }
      if maps.values.contains(where: { text($0).contains("seen") }) { seen.insert("mutated") }
    }
    let expected: Set<ByteString> = [
      "200", "201", "400 ", "403 ", "404 ", "409 ", "413 ", "lost", "bare", "mutated",
    ]
    #expect(expected.subtracting(seen) == [], replay)
    #expect(stores[0].state.conflicts > 10, replay)
  }

  /// Returns a machine that has planned a write of the ConfigMap `m`, and waits for its commit.
  private func committing(_ verb: WriteRequest.Verb) throws -> (WriteMachine, WriteMachine.Records)
  {
    var store = UnreliableStore(ObjectServer())
    _ = try store.execute(request(.create, "m"))
    let write = try request(verb, "m", data: .object(["k": "v"]))
    var machine = WriteMachine(write, transactionBytes: transactionBytesMax)
    let records = store.records(for: write)
    _ = machine.step(.recordsRead(records))
    return (machine, records)
  }

  private func failure(_ effect: WriteMachine.Effect) -> APIError? {
    if case .finish(.failure(let error)) = effect { error } else { nil }
  }

  @Test("retries until its timeout")
  func timeout() throws {
    var (machine, _) = try committing(.patch)
    #expect(failure(machine.step(.conflict(nil, elapsed: .seconds(59)))) == nil)
    #expect(failure(machine.step(.conflict(nil, elapsed: .seconds(61))))?.code == 504)
  }

  @Test("drops managedFields once if the store's limit is lower than it was told")
  func lowerLimit() throws {
    var (machine, records) = try committing(.patch)
    #expect(failure(machine.step(.tooLarge)) == nil)
    _ = machine.step(.recordsRead(records))
    #expect(machine.plan?.response(at: .zero)["metadata"]?["managedFields"] == nil)
    #expect(failure(machine.step(.tooLarge))?.code == 413)
  }

  @Test(
    "declares a deletion essential, and no patch", arguments: [WriteRequest.Verb.patch, .delete])
  func fullStore(verb: WriteRequest.Verb) throws {
    var (machine, records) = try committing(verb)
    guard case .commit(let transaction) = machine.step(.recordsRead(records)) else {
      Issue.record("the write has no commit")
      return
    }
    #expect(transaction.isEssential == (verb == .delete))
  }

  @Test("lets an object above the limit shrink, but not grow")
  func oversizedObject() throws {
    var store = UnreliableStore(ObjectServer())
    func resize(_ verb: WriteRequest.Verb, to count: Int, limit: Int = transactionBytesMax) -> Bool
    {
      let data = Value.object(["k": .string(ByteString(repeating: "x", count: count))])
      return (try? store.execute(request(verb, "m", data: data), transactionBytes: limit)) != nil
    }
    #expect(resize(.create, to: 6_000, limit: 10_000))
    #expect(!resize(.patch, to: 7_000))
    #expect(resize(.patch, to: 5_000))
    #expect(resize(.delete, to: 0))
  }
}
