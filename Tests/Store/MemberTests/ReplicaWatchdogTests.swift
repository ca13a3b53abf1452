import Testing

@testable import KeelsonMember

@Suite("The replica's watchdog")
struct ReplicaWatchdogTests {
  /// Returns the numbers of the checks that reported a hang.
  private func hangs(_ watchdog: ReplicaWatchdog, checks: Int, isInstalling: Bool = false) -> [Int]
  {
    (1...checks).filter { _ in watchdog.check(isInstallingSnapshot: isInstalling) {} }
  }

  @Test(
    "reports a hang once, after ten seconds and three election timeouts",
    arguments: [(100, 11), (1_000, 11), (10_000, 31)])
  func hang(electionTimeout: Int, check: Int) {
    let watchdog = ReplicaWatchdog(electionTimeoutMilliseconds: electionTimeout)
    #expect(!watchdog.noteTick(expectsNext: true))
    for _ in 0..<2 {
      #expect(hangs(watchdog, checks: 100) == [check])
      #expect(watchdog.isHung)
      #expect(watchdog.noteTick(expectsNext: true))
      #expect(!watchdog.isHung)
    }
  }

  @Test("ignores a slow replica, the installation of a snapshot, and a member without peers")
  func noHang() {
    let watchdog = ReplicaWatchdog(electionTimeoutMilliseconds: 1_000)
    for _ in 0..<3 {
      #expect(!watchdog.noteTick(expectsNext: true))
      #expect(hangs(watchdog, checks: 100, isInstalling: true) == [])
      #expect(hangs(watchdog, checks: 10) == [])
    }
    #expect(!watchdog.noteTick(expectsNext: false))
    #expect(hangs(watchdog, checks: 100) == [])
  }
}
