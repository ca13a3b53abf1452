import Foundation
import KeelsonLinuxEnvironment
import Synchronization
import Testing

@testable import KeelsonMember

@Suite("The two threads of a replica")
struct SyncRelayTests {
  @Test("let the standby take over while a write blocks")
  func takeover() throws {
    let relay = SyncRelay(clock: LinuxClock())
    let tookOver = DispatchSemaphore(value: 0)
    let standby = try MemberThread("standby") {
      if relay.standBy() { tookOver.signal() }
    }
    #expect(!relay.run { tookOver.wait() })
    standby.join()
  }

  @Test("have exactly one active thread, however writes and takeovers interleave")
  func oneActive() throws {
    let relay = SyncRelay(clock: LinuxClock())
    let counts = Mutex((active: 0, overlaps: 0, writes: 0))
    let loop: @Sendable () -> Void = {
      repeat {
        let number = counts.withLock { counts in
          counts.active += 1
          counts.writes += 1
          return counts.writes
        }
        usleep(20)
        counts.withLock { counts in
          counts.overlaps += counts.active - 1
          counts.active -= 1
        }
        if number == 1_000 { return relay.close() }
        // Each slow write is followed by short ones, which race with the standby's claim.
        if relay.run({ usleep(number.isMultiple(of: 50) ? 12_000 : UInt32(number % 40)) }) {
          continue
        }
        guard relay.standBy() else { return }
      } while true
    }
    let threads = [
      try MemberThread("first", loop),
      try MemberThread("second") { if relay.standBy() { loop() } },
    ]
    for thread in threads { thread.join() }
    #expect(counts.withLock { $0.overlaps } == 0)
    #expect(counts.withLock { $0.writes } == 1_000)
  }
}
