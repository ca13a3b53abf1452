internal import Dispatch
internal import Member
internal import Synchronization

/// The thread on which a member plans applies. Plans block on disk reads and need a deep stack,
/// and with one thread they leave the other processors to ordinary requests.
final class ApplyExecutor: TaskExecutor {
  /// Nil if the thread cannot be started.
  static let shared: ApplyExecutor? = {
    let executor = ApplyExecutor()
    return (try? MemberThread("keelson-apply") { executor.run() }).map { _ in executor }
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
