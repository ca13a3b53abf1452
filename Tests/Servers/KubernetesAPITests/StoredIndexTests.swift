import Dispatch
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesRuntime

@Suite("Indexes of stored objects")
struct StoredIndexTests {
  /// An index whose time per object the test controls.
  private struct SlowIndex: ObjectIndex {
    static let types = [ResourceTable.kubernetes.type(named: "configmaps")].compactMap(\.self)
    static let turns = DispatchSemaphore(value: 0)

    mutating func update(_ key: Bytes, _ value: Bytes?) { Self.turns.wait() }
  }

  /// An index of the keys of config maps.
  private struct KeyIndex: ObjectIndex {
    static let types = SlowIndex.types
    var keys: Set<Bytes> = []

    mutating func update(_ key: Bytes, _ value: Bytes?) {
      if value == nil { keys.remove(key) } else { keys.insert(key) }
    }
  }

  /// An index that runs a hook whenever an object is read.
  private struct BusyIndex: ObjectIndex {
    static let types = SlowIndex.types
    static let onUpdate = Mutex<(@Sendable () -> Void)?>(nil)

    mutating func update(_ key: Bytes, _ value: Bytes?) { Self.onUpdate.withLock { $0 }?() }
  }

  @Test("become available to a waiter, although other objects change while they are read")
  func steadyChanges() async throws {
    let server = try await TestServer()
    let store = server.member.store
    let watches = WatchHub(source: store)
    let index = StoredIndex<BusyIndex>(DecryptingStore(store), watches)
    let key = "/registry/configmaps/shop/a"
    try await server.put(key, "{}")
    BusyIndex.onUpdate.withLock {
      $0 = {
        let isWritten = DispatchSemaphore(value: 0)
        let put = PutOperation(key: Bytes(key.utf8), value: Bytes("{}".utf8))
        server.member.propose(.store(.put(put))) { _, _ in isWritten.signal() }
        isWritten.wait()
        index.noteChange(at: store.currentRevision)
      }
    }
    let errors = Mutex<[APIError?]>([])
    index.sync(through: .zero, on: Self.threads(server)) { error in
      errors.withLock { $0.append(error) }
    }
    try await waitUntil("the completions") { errors.withLock { $0.count } == 1 }
    #expect(errors.withLock { $0 } == [nil])
    BusyIndex.onUpdate.withLock { $0 = nil }
    watches.close()
    await server.stop()
  }

  @Test("stay current while only unrelated keys change, even if watches are notified late")
  func changesOfOthers() async throws {
    let server = try await TestServer()
    let store = server.member.store
    // No watch is notified until the test allows it.
    let watches = WatchHub(source: store)
    let index = StoredIndex<KeyIndex>(DecryptingStore(store), watches)
    try await server.put("/registry/configmaps/shop/a", "{}")
    try index.refresh()
    for _ in 0..<2 {
      try await server.put("/elsewhere", "")
      #expect(index.isUpToDate(through: store.currentRevision))
      #expect(index.isUpToDate())
      try await server.put("/registry/configmaps/shop/b", "{}")
      #expect(!index.isUpToDate(through: store.currentRevision))
      #expect(!index.isUpToDate())
      while !watches.publish(through: store.completeRevision) {}
      #expect(index.isUpToDate(through: store.currentRevision))
      #expect(index.query { $0.keys.count } == 2)
    }
    watches.close()
    await server.stop()
  }

  /// An index that runs a hook when the first object is read.
  private struct OvertakenIndex: ObjectIndex {
    static let types = SlowIndex.types
    static let onUpdate = Mutex<(@Sendable () -> Void)?>(nil)

    mutating func update(_ key: Bytes, _ value: Bytes?) {
      let action = Self.onUpdate.withLock { action in
        defer { action = nil }
        return action
      }
      action?()
    }
  }

  @Test("reload their few objects instead of replaying all writes since their watch fell behind")
  func watchBehind() async throws {
    let server = try await TestServer()
    let (member, store) = (server.member, server.member.store)
    let watches = WatchHub(source: store)
    let index = StoredIndex<OvertakenIndex>(DecryptingStore(store), watches)
    try await server.put("/registry/configmaps/shop/a", "{}")
    // The watch starts after this write.
    OvertakenIndex.onUpdate.withLock {
      $0 = {
        let isWritten = DispatchSemaphore(value: 0)
        let put = PutOperation(key: Bytes("/elsewhere".utf8), value: [])
        member.propose(.store(.put(put))) { _, _ in isWritten.signal() }
        isWritten.wait()
      }
    }
    try index.refresh()
    var writes = TransactionOperation()
    writes.success = (0..<10_000).map { .put(PutOperation(key: Bytes("/k/\($0)".utf8), value: [])) }
    try await server.applyCommand(.transaction(writes))
    #expect(index.isUpToDate())
    try await server.put("/registry/configmaps/shop/b", "{}")
    while !watches.publish(through: store.completeRevision) {}

    let end = DispatchSemaphore(value: 0)
    for _ in 0..<3 { #expect(member.readers.run(in: .long) { end.wait() }) }
    let errors = Mutex<[APIError?]>([])
    index.sync(through: .zero, on: Self.threads(server)) { error in
      errors.withLock { $0.append(error) }
    }
    try await waitUntil("the completions") { errors.withLock { $0.count } == 1 }
    #expect(errors.withLock { $0 } == [nil])
    for _ in 0..<3 { end.signal() }
    watches.close()
    await server.stop()
  }

  private static func threads(
    _ server: TestServer, isStopping: Bool = false
  ) -> IndexThreads {
    IndexThreads(readers: server.api.context.readers, isStopping: { isStopping }) { seconds, body in
      DispatchQueue.global().asyncAfter(deadline: .now() + seconds, execute: body)
    }
  }

  @Test("are reloaded if watches are notified of a change late, and no thread waits for that")
  func lateWatches() async throws {
    let server = try await TestServer()
    let store = server.member.store
    let watches = WatchHub(source: store)
    let index = StoredIndex<KeyIndex>(DecryptingStore(store), watches)
    try index.refresh()
    for count in 1...3 {
      try await server.put("/registry/configmaps/shop/\(count)", "{}")
      let errors = Mutex<[APIError?]>([])
      for _ in 0..<10 {
        index.sync(through: store.currentRevision, on: Self.threads(server)) { error in
          errors.withLock { $0.append(error) }
        }
      }
      try await waitUntil("the completions") { errors.withLock { $0.count } == 10 }
      #expect(errors.withLock { $0.allSatisfy { $0 == nil } })
      #expect(index.query { $0.keys.count } == count)
    }
    // No watch event that arrived together with them is lost.
    try await server.put("/registry/configmaps/shop/4", "{}")
    while !watches.publish(through: store.completeRevision) {}
    #expect(index.isUpToDate(through: store.currentRevision))
    #expect(index.query { $0.keys.count } == 4)
    watches.close()
    await server.stop()
  }

  @Test(
    "are read by one thread for any number of waiters up to a limit, and not by a stopping server")
  func reading() async throws {
    let server = try await TestServer()
    try await server.put("/registry/configmaps/shop/a", "{}")
    let index = StoredIndex<SlowIndex>(DecryptingStore(server.member.store), server.member.watches)
    let errors = Mutex<[APIError?]>([])
    func sendRequest(_ threads: IndexThreads) {
      index.sync(through: .zero, on: threads) { error in
        errors.withLock { $0.append(error) }
      }
    }
    sendRequest(Self.threads(server, isStopping: true))
    #expect(errors.withLock { $0 } == [.stopping])
    for _ in 0...KubernetesLimits.waitingObjectReads { sendRequest(Self.threads(server)) }
    #expect(errors.withLock { $0 } == [.stopping, .tooManyRequests])
    let isFree = Atomic<Bool>(false)
    #expect(server.api.context.readers.submit { isFree.store(true, ordering: .relaxed) })
    try await waitUntil("a free reader thread") { isFree.load(ordering: .relaxed) }
    #expect(errors.withLock { $0.count } == 2)
    SlowIndex.turns.signal()
    let count = KubernetesLimits.waitingObjectReads + 2
    try await waitUntil("the completions") { errors.withLock { $0.count } == count }
    #expect(errors.withLock { $0.dropFirst(2).allSatisfy { $0 == nil } })
    sendRequest(Self.threads(server))
    #expect(errors.withLock { $0.count } == count + 1)
    await server.stop()
  }
}
