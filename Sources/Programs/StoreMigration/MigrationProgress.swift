internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives

/// Reports a migration's progress on standard error.
final class MigrationProgress {
  private let meter = ProgressMeter(logsProgress: true)
  private var begin = ContinuousClock.now
  private var expectedKeys: Int64 = 0
  private var keys = 0
  private var bytes = 0
  private var events = 0

  /// Prints a line that later progress updates do not overwrite.
  func log(_ line: String) {
    meter.clear()
    Output.writeError(line + "\n")
  }

  func expect(keys: Int64) { expectedKeys = keys }

  func beginCopy() {
    (keys, bytes, begin) = (0, 0, .now)
  }

  func copied(keys: Int, bytes: Int) {
    self.keys += keys
    self.bytes += bytes
    meter.show("\(self.keys) of about \(expectedKeys) keys, \(rates)")
  }

  func endCopy(at revision: Revision) {
    log("copied \(keys) keys as of revision \(revision), \(rates)")
    (events, begin) = (0, .now)
  }

  func count(events: Int) { self.events += events }

  func followed(to revision: Revision) {
    let rate = Double(events) / max(0.001, seconds)
    meter.show(
      "at the source's revision \(revision); \(events) changes so far, \(Int(rate)) changes/s")
  }

  private var seconds: Double {
    let (seconds, attoseconds) = (ContinuousClock.now - begin).components
    return Double(seconds) + Double(attoseconds) / 1e18
  }

  private var rates: String {
    let seconds = max(0.001, seconds)
    return "\(Int(Double(keys) / seconds)) keys/s, "
      + "\(ByteCount.text(Int64(Double(bytes) / seconds)))/s"
  }
}
