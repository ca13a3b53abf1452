import Testing

@testable import KeelsonMember

@Suite("The measure of durable progress")
struct DurableProgressTests {
  private var progress = DurableProgress(electionTimeoutMilliseconds: 1_000)

  /// Takes a sample each second, and returns the last finding.
  private mutating func finding(
    seconds: UInt64, unsynced: (UInt64) -> UInt64?, steps: (UInt64) -> UInt64
  ) -> StalledStorage? {
    for second in 0...seconds {
      let sample = DurableProgress.Sample(
        unsyncedIndex: unsynced(second), engineSteps: steps(second))
      progress.note(sample, afterMilliseconds: 1_000)
    }
    return progress.stalled
  }

  @Test("finds no stall in an idle log, or in one that is always behind and advances")
  mutating func sound() {
    #expect(finding(seconds: 60, unsynced: { _ in nil }, steps: { $0 }) == nil)
    #expect(finding(seconds: 60, unsynced: { $0 / 4 }, steps: { $0 / 4 }) == nil)
  }

  @Test("finds a log or an engine that stands for five seconds, until it moves")
  mutating func stalls() {
    #expect(finding(seconds: 4, unsynced: { _ in 7 }, steps: { $0 }) == nil)
    #expect(finding(seconds: 0, unsynced: { _ in 7 }, steps: { $0 }) == .log)
    #expect(finding(seconds: 5, unsynced: { _ in nil }, steps: { _ in 9 }) == .engine)
    #expect(finding(seconds: 0, unsynced: { _ in nil }, steps: { _ in 10 }) == nil)
  }

  @Test("finds the hung disk of an idle member by its probe", arguments: [true, false])
  mutating func probes(isLog: Bool) {
    for second: UInt64 in 0...5 {
      #expect(progress.stalled == nil)
      let sample = DurableProgress.Sample(
        engineSteps: second, logProbe: isLog ? 1 : second, dataProbe: isLog ? second : 1)
      progress.note(sample, afterMilliseconds: 1_000)
    }
    #expect(progress.stalled == (isLog ? .log : .engine))
  }
}
