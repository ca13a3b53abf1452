internal import Dispatch
package import KeelsonArchive
internal import KeelsonCommandRuntime
package import KeelsonPrimitives
internal import Synchronization

/// Says on standard error that a command waits for its target, which a frozen bucket or mount would not.
package final class AnnouncingTarget: BackupTarget {
  private let base: any BackupTarget
  /// The number of running calls, and when to say so unless one of them ends first.
  private let state = Mutex((calls: 0, deadline: ContinuousClock.now))

  private static let firstNotice = Duration.seconds(3)
  private static let laterNotices = Duration.seconds(30)

  package init(_ base: any BackupTarget) {
    self.base = base
    poll()
  }

  package var description: String { base.description }
  package var clockSkew: Int64 { base.clockSkew }
  package var isVersioned: Bool { base.isVersioned }

  package func upload(_ name: String) throws -> any TargetUpload {
    Upload(base: try waiting { try base.upload(name) }, target: self)
  }

  package func replace(_ name: String, _ bytes: Bytes) throws {
    try waiting { try base.replace(name, bytes) }
  }

  package func read(_ name: String, _ range: Range<Int64>) throws -> Bytes {
    try waiting { try base.read(name, range) }
  }

  package func list(_ directory: String, after start: String, until end: String?) throws
    -> [TargetObject]
  {
    try waiting { try base.list(directory, after: start, until: end) }
  }

  package func directories() throws -> [String] { try waiting(base.directories) }

  package func delete(_ name: String) throws { try waiting { try base.delete(name) } }

  package func abortUploads(in directory: String, before seconds: Int64) throws {
    try waiting { try base.abortUploads(in: directory, before: seconds) }
  }

  private struct Upload: TargetUpload {
    let base: any TargetUpload
    let target: AnnouncingTarget

    func append(_ bytes: Bytes) throws { try target.waiting { try base.append(bytes) } }
    func complete() throws { try target.waiting(base.complete) }
  }

  private func waiting<Value>(_ call: () throws -> Value) rethrows -> Value {
    func count(_ change: Int) {
      state.withLock { $0 = ($0.calls + change, max($0.deadline, .now + Self.firstNotice)) }
    }
    count(1)
    defer { count(-1) }
    return try call()
  }

  private func poll() {
    let isDue = state.withLock { state in
      guard state.calls > 0, state.deadline <= .now else { return false }
      state.deadline = .now + Self.laterNotices
      return true
    }
    if isDue { Output.writeError("waiting for \(base) to respond\n") }
    DispatchQueue(label: "target-notice").asyncAfter(deadline: .now() + 0.5) { [weak self] in
      self?.poll()
    }
  }
}
