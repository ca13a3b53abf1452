import Dispatch
import MVCC
import Member
import Primitives
import Synchronization
import Testing

@testable import KubernetesAPI

@Suite("Reads that may take seconds", .timeLimit(.minutes(2)))
struct ReaderThreadsTests {
  /// Threads that are held until the test lets them go.
  private final class HeldThreads: Sendable {
    private let end = DispatchSemaphore(value: 0)
    private let count = Atomic<Int>(0)

    /// Holds the thread that runs this.
    func hold() {
      count.add(1, ordering: .relaxed)
      end.wait()
    }

    func waits(for wanted: Int) async throws -> Bool {
      for _ in 0..<500 where count.load(ordering: .relaxed) < wanted {
        try await Task.sleep(for: .milliseconds(10))
      }
      return count.load(ordering: .relaxed) >= wanted
    }

    func release(_ count: Int) { for _ in 0..<count { end.signal() } }
  }

  @Test("leave a thread for others, and one for those of etcd's clients")
  func threads() async throws {
    let server = try await TestServer()
    let readers = ReaderThreads(server.member)
    let held = HeldThreads()
    for _ in 0..<4 { #expect(readers.run(isLong: true) { held.hold() }) }
    #expect(server.member.runLongRead { held.hold() })
    #expect(try await held.waits(for: 3))
    let others = HeldThreads()
    #expect(server.member.runRead { others.hold() })
    #expect(try await others.waits(for: 1))
    others.release(1)
    held.release(5)
    #expect(try await held.waits(for: 5))
    await server.stop()
  }

  @Test("let the lines take turns, and keep the order in each")
  func lines() async throws {
    let server = try await TestServer()
    let readers = ReaderThreads(server.member)
    let held = HeldThreads()
    for _ in 0..<3 { #expect(readers.run { held.hold() }) }
    #expect(try await held.waits(for: 3))
    let done = Notices()
    for (line, count) in [(ReaderThreads.Line.stream, 4), (.bulk, 2), (.single, 1)] {
      for number in 1...count {
        #expect(readers.run(in: line) { done.append("\(line) \(number)") })
      }
    }
    let last = HeldThreads()
    #expect(readers.run(in: .stream) { last.hold() })
    held.release(1)
    #expect(try await last.waits(for: 1))
    #expect(
      done.all == ["bulk 1", "stream 1", "single 1", "bulk 2", "stream 2", "stream 3", "stream 4"])
    last.release(1)
    held.release(2)
    await server.stop()
  }

  @Test("have kubelets wait for what is on their nodes, and nobody else")
  func pods() async throws {
    let server = try await TestServer()
    try await NodeTests.prepare(server)
    try await server.putMany(ReaderThreads.longReadObjects + 1, below: "/registry/pods/shop/")
    let held = HeldThreads()
    for _ in 0..<3 { #expect(server.member.runLongRead { held.hold() }) }
    #expect(try await held.waits(for: 3))
    let answers = Notices()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<8 {
        group.addTask {
          let status = try await server.ask("GET", NodeTests.secret, as: "n1").status
          answers.append("\(status)")
        }
      }
      try await Task.sleep(for: .seconds(1))
      // It is read by a thread.
      #expect(try await server.ask("GET", "/api/v1/namespaces").status == 200)
      #expect(answers.all == [])
      held.release(3)
      try await group.waitForAll()
    }
    #expect(answers.all == Array(repeating: "403", count: 8))
    await server.stop()
  }

  private static let maps = "/api/v1/namespaces/shop/configmaps"

  @Test(
    "are those of very many objects at once, and of the longest documents",
    arguments: [
      ("GET", "/openapi/v2"), ("GET", maps + "?limit=5000"),
      ("DELETE", maps + "?fieldSelector=metadata.name%3Da"),
      ("GET", maps + "?limit=1&resourceVersionMatch=Exact&resourceVersion="),
    ])
  func requests(method: String, path: String) async throws {
    let server = try await TestServer()
    try await server.putMany(ReaderThreads.longCountKeys, below: "/registry/configmaps/shop/")
    let revision = server.member.store.currentRevision.rawValue
    try await server.put("/elsewhere", "")
    let held = HeldThreads()
    for _ in 0..<3 { #expect(server.member.runLongRead { held.hold() }) }
    #expect(try await held.waits(for: 3))

    let isAnswered = Atomic<Bool>(false)
    let path = path.hasSuffix("=") ? path + "\(revision)" : path
    async let answer = {
      defer { isAnswered.store(true, ordering: .relaxed) }
      return try await server.ask(method, path)
    }()
    try await Task.sleep(for: .seconds(2))
    #expect(try await server.ask("GET", Self.maps + "?limit=1").status == 200)
    let isEarly = isAnswered.load(ordering: .relaxed)
    #expect(!isEarly)
    held.release(3)
    #expect(try await answer.status == 200)
    await server.stop()
  }
}

extension TestServer {
  /// Writes very many records, as etcd's clients do.
  fileprivate func putMany(_ count: Int, below prefix: String) async throws {
    for start in stride(from: 0, to: count, by: 10_000) {
      var writes = TransactionOperation()
      for number in start..<min(count, start + 10_000) {
        let key = Bytes("\(prefix)\(number)".utf8)
        writes.success.append(.put(PutOperation(key: key, value: Bytes("{}".utf8))))
      }
      try await carryOut(.transaction(writes))
    }
  }
}
