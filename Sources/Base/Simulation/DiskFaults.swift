internal import KeelsonEnvironment

/// A fault to inject into a call of a simulated disk.
public struct DiskFault: Hashable, Sendable {
  public enum Duration: Hashable, Sendable {
    /// Only the selected call fails.
    case once
    /// The selected call and all later ones fail.
    case permanent
  }

  public enum Kind: Hashable, Sendable {
    /// The disk is full; only calls that need space fail.
    case noSpace
    /// An I/O error (EIO). A failed write may be partial, and a failed sync loses the unsynced writes.
    case inputOutput
    /// The file system turned read-only; only calls that change something fail.
    case readOnly
    /// Power fails during the call. It and all later calls fail, and `crash` decides whether its write or rename took
    /// effect. Always permanent.
    case powerLoss
    /// The process is killed before the call. It and all later calls fail without effect, and no written data is lost.
    /// Always permanent.
    case kill
  }

  /// Which calls are counted to select the one that fails.
  public enum Counting: Hashable, Sendable {
    case allCalls
    /// Syncs, and calls that change a file or a directory.
    case writesAndSyncs
  }

  /// The number of the call that fails, starting at 1.
  public var call: Int
  public var duration: Duration
  public var kind: Kind
  public var counting: Counting

  public init(call: Int, duration: Duration, kind: Kind, counting: Counting = .allCalls) {
    self.call = call
    self.duration = duration
    self.kind = kind
    self.counting = counting
  }

  /// Kills the process before its `number`th write or sync, from 1.
  public static func kill(beforeWriteOrSync number: Int) -> DiskFault {
    DiskFault(call: number, duration: .permanent, kind: .kill, counting: .writesAndSyncs)
  }

  var endsProcess: Bool { kind == .powerLoss || kind == .kill }

  func counts(_ attempt: FileAttempt) -> Bool {
    switch attempt.operation {
    case .open, .read, .size, .list, .lock: counting == .allCalls
    default: true
    }
  }

  /// Returns the error for a call, or nil if this kind of fault does not affect it.
  func error(for attempt: FileAttempt) -> FileError? {
    switch kind {
    case .inputOutput: return .inputOutput(attempt, errno: 5)
    case .powerLoss, .kill: return .inputOutput(attempt, errno: SimulatedDisk.isGone)
    case .noSpace:
      switch attempt.operation {
      case .write, .preallocate, .createDirectory, .rename: return .noSpace(attempt)
      default: return nil
      }
    case .readOnly:
      switch attempt.operation {
      case .write, .preallocate, .truncate, .createDirectory, .rename, .remove:
        return .readOnly(attempt)
      default: return nil
      }
    }
  }
}
