import Foundation
import KeelsonClient
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// Locks, leaderships and leases that are held while a body runs.
@Suite("held while a body runs", .serialized)
struct HeldLeaseTests {
  static let kinds = ServerProcess.Kind.all

  @Test("a lock has one holder at a time, has increasing tokens, and is released", arguments: kinds)
  func lock(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try StoreClient(Configuration(endpoints: [server.endpoint]))
      let inside = Shared(0)
      let tokens = Shared<[Revision]>([])
      try await withThrowingTaskGroup(of: Void.self) { group in
        for task in 0..<6 {
          group.addTask {
            try await client.withLock("/locks/a") { lock in
              inside.withLock { $0 += 1 }
              #expect(inside.withLock { $0 } == 1)
              tokens.withLock { $0.append(lock.fencingToken) }
              let write = Transaction().when(lock.isHeld).then(.put(PutRequest("out", "\(task)")))
              let response = try await client.commit(write)
              #expect(response.succeeded)
              inside.withLock { $0 -= 1 }
            }
          }
        }
        try await group.waitForAll()
      }
      let seen = tokens.withLock { $0 }
      #expect(seen.count == 6 && seen == seen.sorted())
      #expect(try await client.range(RangeRequest(.prefix("/locks/"))).count == 0)
      #expect(try await client.leases().leases.isEmpty)
      // The body's error propagates, and the lock is released.
      await #expect(throws: CocoaError.self) {
        try await client.withLock("/locks/a") { _ in throw CocoaError(.userCancelled) }
      }
      #expect(try await client.leases().leases.isEmpty)
      await client.shutdown()
    }
  }

  @Test("a body whose lease is lost is cancelled, and the error says why", arguments: kinds)
  func loss(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try StoreClient(Configuration(endpoints: [server.endpoint]))
      // Another client revokes the lease.
      let revoked = await #expect(throws: KeelsonError.self) {
        try await client.withLock("a") { lock in
          try await client.revokeLease(lock.place.lease)
          // The error is thrown even if the body ignores the cancellation.
          try? await Task.sleep(for: .seconds(60))
          #expect(Task.isCancelled)
        }
      }
      #expect(revoked?.code == .leaseNotFound)
      // The lock's key is deleted while the lease lives, which admits the next waiter.
      let deleted = await #expect(throws: KeelsonError.self) {
        try await client.withLock("a", seconds: 60) { lock in
          try await client.delete(.key(lock.place.key))
          try? await Task.sleep(for: .seconds(60))
          #expect(Task.isCancelled)
        }
      }
      #expect(deleted?.code == .leaseNotFound)
      #expect(try await client.leases().leases.isEmpty)
      // No server responds any more.
      let silent = await #expect(throws: KeelsonError.self) {
        try await client.withLease(seconds: 2) { _ in
          try await server.process?.pause()
          try await Task.sleep(for: .seconds(30))
          Issue.record("the body was not cancelled")
        }
      }
      #expect(silent?.code == .leaseNotFound)
      server.process?.signal(SIGCONT)
      await client.shutdown()
    }
  }

  @Test("a waiter that times out, or is cancelled, leaves the queue", arguments: kinds)
  func patience(_ kind: ServerProcess.Kind) async throws {
    try await withServer(kind) { server in
      let client = try StoreClient(Configuration(endpoints: [server.endpoint]))
      try await client.withLeadership("office", as: "first") { leadership in
        #expect(try await client.firstInLine("office").records.first?.valueText == "first")
        #expect(leadership.fencingToken > .zero)
        let late = await #expect(throws: KeelsonError.self) {
          try await client.withLeadership(
            "office", as: "second", waitingAtMost: .milliseconds(200)
          ) { _ in Issue.record("there are two leaders") }
        }
        #expect(late?.code == .deadlineExceeded)
        let waiting = Task {
          try await client.withLock("office") { _ in Issue.record("there are two leaders") }
        }
        try await waitUntil("the waiter's key") {
          try await client.range(RangeRequest(.prefix("office/"))).count == 2
        }
        waiting.cancel()
        await #expect(throws: KeelsonError.self) { try await waiting.value }
        #expect(try await client.range(RangeRequest(.prefix("office/"))).count == 1)
      }
      #expect(try await client.leases().leases.isEmpty)
      await client.shutdown()
    }
  }
}
