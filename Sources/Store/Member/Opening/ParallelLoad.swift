internal import Glibc
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import Synchronization

/// Loads the chunks of a store in parallel.
enum ParallelLoad {
  /// The maximum number of loader threads. More would only contend for the disk and for memory.
  private static let maxThreads = 4

  /// Returns a parallel loop with up to one thread per processor, including the caller's. `bytes` is the expected total
  /// allocation.
  static func loop(bytes: Int64) -> ConcurrentLoop {
    let processors = ResourceLimits.present.threads
    HeapPreallocation.prepare()
    return { count, body in
      let share = Share(count: count, bytes: Int(bytes) / max(1, count), body: body)
      // If a thread cannot be started, the others do its share.
      let helpers = (1..<max(1, min(processors, maxThreads, count))).compactMap { _ in
        try? MemberThread("keelson-load") { share.work() }
      }
      share.work()
      for helper in helpers { helper.join() }
    }
  }

  /// A loop on one low-priority thread, for a snapshot that no request waits for.
  static var yieldingLoop: ConcurrentLoop {
    { count, body in
      let share = Share(count: count, bytes: 0, body: body)
      let helper = try? MemberThread("keelson-load") {
        _ = setpriority(Int32(PRIO_PROCESS.rawValue), 0, 10)
        share.work()
      }
      if let helper { helper.join() } else { share.work() }
    }
  }

  private final class Share: Sendable {
    private let next = Atomic<Int>(0)
    private let count: Int
    private let bytes: Int
    private let body: @Sendable (Int) -> Void

    init(count: Int, bytes: Int, body: @escaping @Sendable (Int) -> Void) {
      self.count = count
      self.bytes = bytes
      self.body = body
    }

    func work() {
      while true {
        let number = next.wrappingAdd(1, ordering: .relaxed).oldValue
        if number >= count { return }
        HeapPreallocation.reserving(bytes) { body(number) }
      }
    }
  }
}
