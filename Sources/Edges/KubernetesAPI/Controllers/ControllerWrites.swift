internal import Controllers
internal import Registry

/// Has done what controllers decide: what one of them wants, write after write, and what several want, at the same time.
///
/// A write may wait for a minute, for a leader or for its turn. That holds up the controller that wants it, as it would with
/// a worker of its own, and no other one. Used on one thread.
final class ControllerWrites {
  /// What one controller wants to have written.
  private struct Queue {
    var waiting: ArraySlice<ControllerWrite> = []
    var inFlight = 0
    /// Whether some are about to begin: those that end at once must not begin the next ones.
    var isStarting = false
  }

  private let execute: (ControllerWrite, _ completion: @escaping () -> Void) -> Void
  private var queues: [String: Queue] = [:]

  /// Writes of one controller that are under way at once, if none needs another.
  static let independentMax = 64

  /// - Parameter execute: begins a write, and calls back on this thread when it has been done or has failed, perhaps at
  ///   once.
  init(execute: @escaping (ControllerWrite, _ completion: @escaping () -> Void) -> Void) {
    self.execute = execute
  }

  /// The names of the controllers some of whose writes are still to be done.
  var controllers: Set<String> { Set(queues.keys) }

  /// Has writes done, behind those that the same controllers wanted before.
  func add(_ writes: [ControllerWrite]) {
    for write in writes { queues[write.controller, default: Queue()].waiting.append(write) }
    for controller in queues.keys.sorted() { startNext(controller) }
  }

  /// Begins no more of them. Those under way go on.
  func stop() { for controller in queues.keys { queues[controller]?.waiting = [] } }

  private func startNext(_ controller: String) {
    while let queue = queues[controller], queue.inFlight == 0, !queue.isStarting {
      if queue.waiting.isEmpty {
        queues[controller] = nil
        return
      }
      // Whatever is created may need what was created before; others need not wait for one another.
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

  private func finish(_ controller: String) {
    queues[controller]?.inFlight -= 1
    startNext(controller)
  }
}
