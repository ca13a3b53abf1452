import Dispatch
import KeelsonEnvironment
import KeelsonPrimitives
import KeelsonReplicaCore
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("Writes that wait for the engine")
struct DelayedWriteTests {
  private static let now = MonotonicTime(nanoseconds: 0)

  private func write(seconds: Int64) -> Submission {
    Submission(
      kind: .renewLease(LeaseID(seconds)) { _ in }, arrived: Self.now,
      deadline: Self.now + .seconds(seconds))
  }

  private func seconds(_ submissions: [Submission]) -> [Int64] {
    submissions.map { ($0.deadline - Self.now).components.seconds }
  }

  @Test("proceed in order, except those that have timed out")
  func order() {
    let writes = DelayedWrites(limit: 100)
    for time in [5, 1, 4, 2] as [Int64] {
      #expect(writes.add(write(seconds: time), bytes: 10) == nil)
    }
    #expect(seconds(writes.takeOverdue(at: Self.now + .seconds(3))) == [1, 2])
    #expect(seconds(writes.takeReady(at: Self.now) { _ in false }) == [5, 4])
    #expect(writes.takeReady(at: Self.now) { _ in false }.isEmpty)
  }

  @Test("proceed as if they were small once half of their timeout has passed")
  func longWait() {
    let writes = DelayedWrites(limit: 100)
    for time in [9, 2] as [Int64] {
      #expect(writes.add(write(seconds: time), bytes: 10) == nil)
    }
    #expect(seconds(writes.takeReady(at: Self.now + .seconds(1)) { $0 > 0 }) == [2])
  }

  @Test("do not wait for the engine's thread while that is busy")
  func busyEngine() async throws {
    let directory = TemporaryDirectory()
    let member = try Member.start(
      configuration: MemberConfiguration(dataDirectory: directory.path + "/data"))
    defer { member.stop() }
    let work = member.shared.engineWork
    let isBusy = Mutex(false)
    let end = DispatchSemaphore(value: 0)
    defer { end.signal() }
    // The engine's thread runs the compaction callbacks.
    work.awaitCompaction(.zero) { _ in
      isBusy.withLock { $0 = true }
      end.wait()
    }
    try await eventually("the thread is busy") { isBusy.withLock { $0 } ? true : nil }
    let responses = Mutex(0)
    let now = member.clock.now()
    let write = Submission(
      kind: .renewLease(LeaseID(1)) { _ in responses.withLock { $0 += 1 } }, arrived: now,
      deadline: now + .seconds(100))
    let refusal = member.shared.delayedWrites.add(write, bytes: 1) { work.noteDelayedWrite() }
    #expect(refusal == nil)
    try await eventually("an answer") { responses.withLock { $0 } == 1 ? true : nil }
  }

  @Test("have a limit, which admits a single write of any size, and end with the member")
  func bound() {
    let writes = DelayedWrites(limit: 100)
    #expect(writes.add(write(seconds: 1), bytes: 1_000) == nil)
    #expect(writes.add(write(seconds: 2), bytes: 1) == .tooManyRequests)
    #expect(writes.takeReady(at: Self.now) { $0 > 999 }.isEmpty)
    #expect(writes.takeReady(at: Self.now) { $0 > 1_000 }.count == 1)
    #expect(writes.add(write(seconds: 3), bytes: 60) == nil)
    #expect(writes.add(write(seconds: 4), bytes: 41) == .tooManyRequests)
    #expect(writes.add(write(seconds: 5), bytes: 40) == nil)
    #expect(seconds(writes.close()) == [3, 5])
    #expect(writes.add(write(seconds: 6), bytes: 1) == .stopped)
  }
}
