internal import Controllers
internal import Registry

/// Has done what controllers decide: what one of them wants, write after write, and what several want, at the same time.
///
/// A write may wait for a minute, for a leader or for its turn. That holds up the controller that wants it, as it would with
/// a worker of its own, and no other one. Used on one thread.
final class ControllerWrites {
  /// What one controller wants to have written.
  private struct Line {
    var waiting: ArraySlice<ControllerWrite> = []
    var underWay = 0
    /// Whether some are about to begin: those that end at once must not begin the next ones.
    var isBeginning = false
  }

  private let carryOut: (ControllerWrite, _ completion: @escaping () -> Void) -> Void
  private var lines: [String: Line] = [:]

  /// Writes of one controller that are under way at once, if none needs another.
  static let independentMax = 64

  /// - Parameter carryOut: begins a write, and calls back on this thread when it has been done or has failed, perhaps at
  ///   once.
  init(carryOut: @escaping (ControllerWrite, _ completion: @escaping () -> Void) -> Void) {
    self.carryOut = carryOut
  }

  /// The names of the controllers some of whose writes are still to be done.
  var controllers: Set<String> { Set(lines.keys) }

  /// Has writes done, behind those that the same controllers wanted before.
  func add(_ writes: [ControllerWrite]) {
    for write in writes { lines[write.controller, default: Line()].waiting.append(write) }
    for controller in lines.keys.sorted() { begin(controller) }
  }

  /// Begins no more of them. Those under way go on.
  func stop() { for controller in lines.keys { lines[controller]?.waiting = [] } }

  private func begin(_ controller: String) {
    while let line = lines[controller], line.underWay == 0, !line.isBeginning {
      if line.waiting.isEmpty {
        lines[controller] = nil
        return
      }
      // Whatever is created may need what was created before; others need not wait for one another.
      let independent = line.waiting.prefix(Self.independentMax).prefix { $0.write.isIndependent }
        .count
      let together = line.waiting.prefix(max(1, independent))
      lines[controller]?.waiting.removeFirst(together.count)
      lines[controller]?.underWay = together.count
      lines[controller]?.isBeginning = true
      for write in together { carryOut(write) { [self] in end(controller) } }
      lines[controller]?.isBeginning = false
    }
  }

  private func end(_ controller: String) {
    lines[controller]?.underWay -= 1
    begin(controller)
  }
}
