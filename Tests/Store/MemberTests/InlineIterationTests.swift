import Dispatch
import Glibc
import KeelsonEnvironment
import KeelsonMVCC
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

/// Records which thread completed a request.
private final class Response: Sendable {
  let thread = Mutex<pthread_t?>(nil)
  let error = Mutex<ProposalError?>(nil)
  let count = Atomic<Int>(0)
  private let arrival = DispatchSemaphore(value: 0)

  func note(_ result: Result<CommandResult, ProposalError>) {
    thread.withLock { $0 = pthread_self() }
    if case .failure(let failure) = result { error.withLock { $0 = failure } }
    count.add(1, ordering: .releasing)
    arrival.signal()
  }

  /// Waits for the completion by blocking the thread.
  func wait() {
    if count.load(ordering: .acquiring) == 0 { arrival.wait() }
  }
}

extension Member {
  /// Proposes as an otherwise idle event loop does.
  fileprivate func proposeHere(_ command: Command) -> Response {
    let response = Response()
    propose(command, allowsInline: true) { result, _ in response.note(result) }
    return response
  }

  fileprivate func putHere(_ key: String, _ value: String, lease: LeaseID = .none) -> Response {
    var operation = PutOperation(key: Bytes(key.utf8), value: Bytes(value.utf8))
    operation.lease = lease
    return proposeHere(.store(.put(operation)))
  }

  /// Proposes repeatedly until a request completes on the caller's own thread.
  fileprivate func settle() -> Bool {
    for number in 0..<30_000 {
      let response = putHere("settle", "\(number)")
      response.wait()
      if response.thread.withLock({ $0 }) == pthread_self() { return true }
    }
    return false
  }
}

@Suite("An inline iteration of the replica on the thread of a request")
struct InlineIterationTests {
  let directory = TemporaryDirectory()

  func start() throws -> Member {
    try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
  }

  @Test("runs for a client that makes one request after the other, and is as durable")
  func oneClient() throws {
    var member = try start()
    #expect(member.settle())
    let response = member.putHere("last", "value")
    response.wait()
    #expect(response.error.withLock { $0 } == nil)
    #expect(try member.value("last") == "value")
    let revision = member.store.currentRevision
    member.stop()
    #expect(member.putHere("late", "value").error.withLock { $0 } == .stopped)
    member = try start()
    defer { member.stop() }
    #expect(try member.value("last") == "value")
    #expect(member.store.currentRevision == revision)
  }

  @Test("a lease that was granted inline expires on time, although no further request arrives")
  func timers() throws {
    let member = try start()
    defer { member.stop() }
    #expect(member.settle())
    member.proposeHere(.store(.grantLease(LeaseID(7), seconds: 2))).wait()
    try blockUntil("the lease to expire") {
      member.store.leases().isEmpty && member.statistics.expiredLeases == 1
    }
  }

  @Test("many threads that all compete to run it get one response each, until the member stops")
  func manyThreads() async throws {
    let member = try start()
    let threads = 6
    let responses = await withTaskGroup(of: [Response].self) { group in
      for thread in 0..<threads {
        group.addTask {
          var responses: [Response] = []
          for number in 0..<400 {
            let key = "key-\(thread)-\(number % 7)"
            let response = Response()
            let operation = PutOperation(key: Bytes(key.utf8), value: Bytes("\(number)".utf8))
            // Every third request takes the usual path.
            member.propose(.store(.put(operation)), allowsInline: (thread + number) % 3 != 0) {
              result, _ in response.note(result)
            }
            responses.append(response)
            if number % 5 != 0 { response.wait() }
            // The member stops while others still propose.
            if thread == 0, number == 380 { member.stop() }
          }
          return responses
        }
      }
      return await group.reduce(into: []) { $0 += $1 }
    }
    member.stop()
    for response in responses { response.wait() }
    #expect(responses.count == threads * 400)
    #expect(responses.allSatisfy { $0.count.load(ordering: .relaxed) == 1 })
    let errors = responses.compactMap { response in response.error.withLock { $0 } }
    #expect(errors.allSatisfy { $0 == .stopped })
    let done = responses.count - errors.count
    let again = try start()
    defer { again.stop() }
    // The first revision is 1, and publishing the member's attributes makes none.
    #expect(again.store.currentRevision == Revision(Int64(1 + done)))
  }

  @Test("does not run for a heartbeat that brings a new term, or entries to apply: it may sync")
  func heartbeats() async throws {
    let cluster = try TestCluster(["a", "b", "c"]) {
      $0.heartbeatMilliseconds = 100
      $0.electionTimeoutMilliseconds = 3_000
    }
    defer { cluster.stopAll() }
    let leader = try await cluster.leader()
    try await cluster.converge()
    let follower = try #require(try await cluster.followers().first)
    cluster.network.isolate(follower.id)

    let response = Response()
    cluster.network.lose { [id = follower.id] message in
      if message.from == id, case .heartbeatResponse = message.content {
        response.thread.withLock { $0 = pthread_self() }
      }
      return false
    }

    /// Returns whether the thread that delivers a heartbeat runs the iteration.
    func turns(_ term: UInt64, _ commit: UInt64) async throws -> Bool {
      let content = Message.Content.heartbeat(
        commit: LogIndex(commit), round: HeartbeatRound(rawValue: 0), acknowledged: .zero)
      response.thread.withLock { $0 = nil }
      follower.shared.queue.add([
        Message(from: leader.id, to: follower.id, term: Term(term), content: content)
      ])
      if follower.shared.inlineRunner.runIteration(.messages) {
        // The iteration was empty if the replica thread took the heartbeat first.
        return response.thread.withLock { $0 } == pthread_self()
      }
      follower.shared.queue.signal()
      try await eventually("the replica thread to take it") {
        follower.status.term.rawValue >= term ? true : nil
      }
      return false
    }
    var (quiet, ofNewTerm, withCommit) = (0, 0, 0)
    for _ in 0..<20 {
      let status = follower.status
      let (term, commit) = (status.term.rawValue, status.commitIndex.rawValue)
      if try await turns(term, commit) { quiet += 1 }
      if try await turns(term, commit + 1) { withCommit += 1 }
      if try await turns(term + 1, commit) { ofNewTerm += 1 }
    }
    // If a tick is due, or the replica thread is busy, no other thread runs an iteration.
    #expect(quiet > 0)
    #expect(withCommit == 0 && ofNewTerm == 0)
  }

  @Test("does not run while requests overlap, or after a slow iteration")
  func pace() {
    var pace = SingleClientDetector()
    let start = MonotonicTime(nanoseconds: 1_000_000_000)
    let short = start + .microseconds(200)
    func quieten() {
      for _ in 0..<40 {
        pace.note(submissions: 1, hadWork: true)
        pace.note(submissions: 0, hadWork: false)
      }
    }
    #expect(!pace.allowsInlineIteration(at: start))
    quieten()
    #expect(pace.allowsInlineIteration(at: start))
    pace.noteInlineIteration(from: start, to: short, isCrowded: true)
    #expect(!pace.allowsInlineIteration(at: start))
    quieten()
    pace.note(submissions: 2, hadWork: true)
    #expect(!pace.allowsInlineIteration(at: start))
    quieten()
    // A submission found right after an iteration arrived during that iteration.
    pace.note(submissions: 1, hadWork: true)
    pace.note(submissions: 1, hadWork: true)
    #expect(!pace.allowsInlineIteration(at: start))
    quieten()
    let late = start + .milliseconds(100)
    pace.noteInlineIteration(from: start, to: late, isCrowded: false)
    #expect(!pace.allowsInlineIteration(at: late))
    #expect(pace.allowsInlineIteration(at: late + .seconds(1)))
  }
}
