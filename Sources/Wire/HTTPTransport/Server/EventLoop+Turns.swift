internal import NIOCore

extension EventLoop {
  /// Runs the next turn of some long work, after the loop has looked at its sockets.
  ///
  /// A loop runs all tasks that are due before it looks at them, so the turn must not be due yet when the last of those ends.
  /// Its pause therefore begins behind the tasks that wait now: a connection that was closed has left one, for example.
  func scheduleTurn(_ turn: @escaping @Sendable () -> Void) {
    execute { self.scheduleTask(in: .microseconds(20), turn) }
  }
}
