public import KeelsonTelemetry
internal import Synchronization

public final class BackupStatus: Sendable {
  /// The newest verified backup, and counters since the member started.
  public struct State: Hashable, Sendable {
    /// Unix time at which the newest verified backup started, even in an earlier process. 0 if there is none.
    public var lastTime: Int64 = 0
    public var lastRevision: Int64 = 0
    public var lastBytes: Int64 = 0
    /// Seconds taken to write and verify the newest backup. 0 if an earlier process wrote it.
    public var lastSeconds: Double = 0
    public var successes = 0
    public var failures = 0
  }

  private let state = Mutex(State())
  /// The files that this process wrote while the store had no timeline. That lasts until the upgrade
  /// from a release without timelines is finalized.
  let unlabeled = Mutex<Set<BackupName>>([])
  private let intervalSeconds: Int64

  init(intervalSeconds: Int64) { self.intervalSeconds = intervalSeconds }

  public var current: State { state.withLock { $0 } }

  func update(_ body: (inout State) -> Void) { state.withLock { body(&$0) } }

  /// Registers the metrics. They are zero on a member without a schedule.
  public func register(in registry: MetricRegistry) {
    let interval = Double(intervalSeconds)
    registry.computed(
      "keelson_backup_interval_seconds", help: "Time between two backups; 0 without a schedule."
    ) { interval }
    let gauges: [(String, String, @Sendable (State) -> Double)] = [
      (
        "keelson_backup_last_success_timestamp_seconds",
        "When the newest good backup was begun, Unix time.", { Double($0.lastTime) }
      ),
      (
        "keelson_backup_last_success_size_bytes", "Bytes of the newest good backup.",
        { Double($0.lastBytes) }
      ),
      (
        "keelson_backup_last_success_revision", "The revision in the newest good backup.",
        { Double($0.lastRevision) }
      ),
      (
        "keelson_backup_last_success_duration_seconds",
        "Time that writing and checking the newest good backup took.", { $0.lastSeconds }
      ),
    ]
    for (name, help, value) in gauges {
      registry.computed(name, help: help) { value(self.current) }
    }
    registry.computed(
      "keelson_backup_successes_total", help: "Backups that were written and found good.",
      isCounter: true
    ) { Double(self.current.successes) }
    registry.computed(
      "keelson_backup_failures_total", help: "Backups that failed.", isCounter: true
    ) { Double(self.current.failures) }
  }
}
