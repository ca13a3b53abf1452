internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Counts how long a member has run this release on a store of an earlier feature level.
///
/// It adds up running time, so a wrong wall clock cannot make an upgrade final. The file holds the
/// format (1), the release's newest level, and the seconds. If it is lost, the count starts again.
struct UpgradeClock {
  private struct SaveFailure: Error {}

  private static let fileName = "upgrade-clock"
  private static let saveInterval = Duration.seconds(60)

  private let path: String
  private let header: String
  private(set) var elapsed: Duration
  private var saved: Duration
  private var lastTick: MonotonicTime?

  init(in directory: String, towards level: FeatureLevel) {
    header = "1 \(level) "
    path = directory + "/" + Self.fileName
    let line = Descriptor.text(of: path)?.split(separator: "\n").first ?? ""
    let seconds = line.hasPrefix(header) ? UInt32(line.dropFirst(header.count)) : nil
    saved = .seconds(seconds ?? 0)
    elapsed = saved
  }

  /// Adds the time since the last call, unless the clock is stopped. It may block.
  mutating func advance(to now: MonotonicTime, isStopped: Bool) {
    if let lastTick, !isStopped { elapsed += now - lastTick }
    lastTick = now
    guard elapsed - saved >= Self.saveInterval else { return }
    saved = elapsed
    // A failure only postpones the finalization.
    try? save()
  }

  mutating func reset() {
    if saved > .zero { unsafe _ = unlink(path) }
    elapsed = .zero
    saved = .zero
    lastTick = nil
  }

  private func save() throws(SaveFailure) {
    let file = try PartialFile(stem: path) { _, _ in SaveFailure() }
    try file.write(Bytes("\(header)\(elapsed.components.seconds)\n".utf8))
    try file.finish()
    try file.publish(as: Self.fileName)
  }
}
