import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime

@Suite("Long reads")
struct LongReadTests {

  @Test("leave threads for other reads, and one for those of etcd clients")
  func threads() async throws {
    let server = try await TestServer()
    let readers = server.member.readers
    let held = HeldThreads()
    for _ in 0..<4 { #expect(readers.submit(isLong: true) { held.hold() }) }
    #expect(server.member.readers.run(in: .long) { held.hold() })
    try await held.wait(for: 3)
    let others = HeldThreads()
    #expect(server.member.runRead { others.hold() })
    try await others.wait(for: 1)
    others.release(1)
    held.release(5)
    try await held.wait(for: 5)
    await server.stop()
  }

  @Test("serve the queues round-robin, and keep the order within each")
  func lines() async throws {
    let server = try await TestServer()
    let readers = server.member.readers
    // The thread that is released must be one of the Kubernetes API, which may not use all of them.
    let (held, other) = (HeldThreads(), HeldThreads())
    #expect(server.member.runRead { other.hold() })
    try await other.wait(for: 1)
    for _ in 0..<4 { #expect(readers.submit { held.hold() }) }
    try await held.wait(for: 4)
    let done = Notices()
    for (line, count) in [(ReaderPool.Lane.stream, 4), (.bulk, 2), (.short, 1)] {
      for number in 1...count {
        #expect(readers.submit(in: line) { done.append("\(line) \(number)") })
      }
    }
    let last = HeldThreads()
    #expect(readers.submit(in: .stream) { last.hold() })
    held.release(1)
    try await last.wait(for: 1)
    #expect(
      done.all == ["bulk 1", "stream 1", "short 1", "bulk 2", "stream 2", "stream 3", "stream 4"])
    last.release(1)
    other.release(1)
    held.release(3)
    await server.stop()
  }

  @Test("make only kubelets wait for the index of their nodes")
  func pods() async throws {
    let server = try await TestServer()
    try await NodeTests.prepare(server)
    try await server.putMany(SizeThreshold.longReadObjects + 1, below: "/registry/pods/shop/")
    let held = HeldThreads()
    for _ in 0..<3 { #expect(server.member.readers.run(in: .long) { held.hold() }) }
    try await held.wait(for: 3)
    let responses = Notices()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<8 {
        group.addTask {
          let status = try await server.sendRequest("GET", NodeTests.secret, as: "n1").status
          responses.append("\(status)")
        }
      }
      try await server.waitForConnections(8)
      // Requests that did not wait would complete during this time.
      try await Task.sleep(for: .milliseconds(500))
      // This list is read on a reader thread.
      #expect(try await server.sendRequest("GET", "/api/v1/namespaces").status == 200)
      #expect(responses.all == [])
      held.release(3)
      try await group.waitForAll()
    }
    #expect(responses.all == Array(repeating: "403", count: 8))
    await server.stop()
  }

  private static let maps = "/api/v1/namespaces/shop/configmaps"

  @Test("are those of very many objects at once, and of the largest documents")
  func requests() async throws {
    let server = try await TestServer()
    try await server.putMany(SizeThreshold.longCountKeys, below: "/registry/configmaps/shop/")
    let revision = server.member.store.currentRevision.rawValue
    try await server.put("/elsewhere", "")
    let held = HeldThreads()
    for _ in 0..<3 { #expect(server.member.readers.run(in: .long) { held.hold() }) }
    try await held.wait(for: 3)

    let requests = [
      ("GET", "/openapi/v2"), ("GET", Self.maps + "?limit=5000"),
      ("DELETE", Self.maps + "?fieldSelector=metadata.name%3Da"),
      ("GET", Self.maps + "?limit=1&resourceVersionMatch=Exact&resourceVersion=\(revision)"),
    ]
    let completed = Notices()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for (method, path) in requests {
        group.addTask {
          let status = try await server.sendRequest(method, path).status
          completed.append("\(method) \(path)")
          #expect(status == 200, "\(method) \(path)")
        }
      }
      // A request that did not wait would complete during this time.
      try await Task.sleep(for: .seconds(2))
      #expect(try await server.sendRequest("GET", Self.maps + "?limit=1").status == 200)
      #expect(completed.all == [])
      held.release(3)
      try await group.waitForAll()
    }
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
      try await applyCommand(.transaction(writes))
    }
  }
}
