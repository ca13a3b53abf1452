internal import Dispatch
internal import Member
internal import Synchronization

/// The threads on which a member plans applies, apart from the readers: a plan can take minutes.
/// There are two, because `ApplyQueue` lets each user hold only one.
final class ApplyExecutor: TaskExecutor {
  /// Nil if no thread can be started.
  static let shared: ApplyExecutor? = {
    let executor = ApplyExecutor()
    let threads = (0..<2).compactMap { _ in try? MemberThread("keelson-apply") { executor.run() } }
    return threads.isEmpty ? nil : executor
  }()

  private let jobs = Mutex<[UnownedJob]>([])
  private let wake = DispatchSemaphore(value: 0)

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    jobs.withLock { $0.append(job) }
    wake.signal()
  }

  private func run() {
    while true {
      wake.wait()
      let job = jobs.withLock { $0.removeFirst() }
      unsafe job.runSynchronously(on: asUnownedTaskExecutor())
    }
  }
}
