internal import KeelsonControllers
internal import KeelsonPrimitives
internal import KeelsonRegistry

/// Executes the controllers' writes: in order for each controller, and concurrently across controllers.
///
/// A write may wait up to a minute for a leader or a lock, which stalls only its own controller. Confined to the
/// controller thread.
final class ControllerWrites {
  private struct Queue {
    var waiting: ArraySlice<ControllerWrite> = []
    var inFlight = 0
    /// Whether a batch is being started. A write that completes synchronously must not start the next batch.
    var isStarting = false
  }

  private let execute: (ControllerWrite, _ completion: @escaping () -> Void) -> Void
  private var queues: [ByteString: Queue] = [:]

  /// The maximum number of independent writes in flight for one controller.
  static let independentMax = 64

  /// - Parameter execute: starts a write, and calls the completion on the controller thread, possibly synchronously.
  init(execute: @escaping (ControllerWrite, _ completion: @escaping () -> Void) -> Void) {
    self.execute = execute
  }

  /// The names of the controllers that have unfinished writes.
  var controllers: Set<ByteString> { Set(queues.keys) }

  func add(_ writes: [ControllerWrite]) {
    for write in writes { queues[write.controller, default: Queue()].waiting.append(write) }
    for controller in queues.keys.sorted() { startNext(controller) }
  }

  /// Drops the queued writes. Writes in flight continue.
  func stop() { for controller in queues.keys { queues[controller]?.waiting = [] } }

  private func startNext(_ controller: ByteString) {
    while let queue = queues[controller], queue.inFlight == 0, !queue.isStarting {
      if queue.waiting.isEmpty {
        queues[controller] = nil
        return
      }
      // Batch only independent writes. Others run one at a time, because a create may depend on an earlier one.
      let independent = queue.waiting.prefix(Self.independentMax).prefix { $0.write.isIndependent }
        .count
      let batch = queue.waiting.prefix(max(1, independent))
      queues[controller]?.waiting.removeFirst(batch.count)
      queues[controller]?.inFlight = batch.count
      queues[controller]?.isStarting = true
      for write in batch { execute(write) { [self] in finish(controller) } }
      queues[controller]?.isStarting = false
    }
  }

  private func finish(_ controller: ByteString) {
    queues[controller]?.inFlight -= 1
    startNext(controller)
  }
}
