internal import Dispatch
internal import KeelsonMember
internal import KeelsonPrimitives
internal import Synchronization

/// A thread on which a member plans applies, apart from the readers: a plan can take minutes.
///
/// There are two. All tasks of an apply stay on one, and `ApplyQueue` runs one apply for each user,
/// so no user holds both.
final class ApplyExecutor: TaskExecutor {
  /// Nil if the thread cannot be started.
  static let shared = start()
  private static let spare = start()
  /// The number of clients' applies on `shared`, minus that on `spare`.
  private static let imbalance = Mutex(0)

  private static func start() -> ApplyExecutor? {
    let executor = ApplyExecutor()
    return (try? MemberThread("keelson-apply") { executor.run() }).map { _ in executor }
  }

  /// Runs a client's apply on the thread that has fewer.
  static func submit(_ body: @escaping @Sendable () async -> Void) {
    let weight = imbalance.withLock { imbalance in
      let weight = imbalance > 0 ? -1 : 1
      imbalance += weight
      return weight
    }
    Task(executorPreference: weight > 0 ? shared : spare ?? shared) {
      await body()
      imbalance.withLock { $0 -= weight }
    }
  }

  /// Runs each part of a task under the crash guard, whose key is thread-local.
  private final class Guarded: TaskExecutor {
    let thread: ApplyExecutor
    let key: Bytes

    init(_ thread: ApplyExecutor, _ key: Bytes) { (self.thread, self.key) = (thread, key) }

    func enqueue(_ job: consuming ExecutorJob) {
      let job = UnownedJob(job)
      thread.execute { [self] in
        _ = CrashGuard.load.run(for: key) {
          unsafe job.runSynchronously(on: asUnownedTaskExecutor())
        }
      }
    }
  }

  /// Runs `body` and its child tasks on `shared`, or returns nil if the crash guard skips the key.
  static func run<Output: Sendable>(
    guarding key: Bytes, _ body: @escaping @Sendable () async throws -> Output
  ) async throws -> Output? {
    if CrashGuard.load.skips(key) { return nil }
    return try await Task(executorPreference: shared.map { Guarded($0, key) }) { try await body() }
      .value
  }

  private let jobs = Mutex<[@Sendable () -> Void]>([])
  private let wake = DispatchSemaphore(value: 0)

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    execute { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }

  private func execute(_ job: @escaping @Sendable () -> Void) {
    jobs.withLock { $0.append(job) }
    wake.signal()
  }

  private func run() {
    while true {
      wake.wait()
      let job = jobs.withLock { $0.removeFirst() }
      job()
    }
  }
}
