internal import Glibc

/// Shows the progress of a long command on standard error.
package final class ProgressMeter {
  private let isOnTerminal = isatty(STDERR_FILENO) == 1
  private let logsProgress: Bool
  private var nextUpdate: ContinuousClock.Instant
  private var isShown = false

  /// - Parameter logsProgress: whether a line is printed every five seconds if standard error is not a terminal.
  /// - Parameter delay: how long a terminal shows nothing, so that a quick command stays quiet.
  package init(logsProgress: Bool = false, after delay: Duration = .milliseconds(500)) {
    self.logsProgress = logsProgress
    nextUpdate = .now + (isOnTerminal ? delay : .seconds(5))
  }

  package func show(_ bytes: Int64, of total: Int64) {
    show("\(ByteCount.text(bytes)) of about \(ByteCount.text(total))")
  }

  package func show(_ progress: @autoclosure () -> String) {
    guard isOnTerminal || logsProgress, ContinuousClock.now >= nextUpdate else { return }
    nextUpdate = .now + .milliseconds(isOnTerminal ? 200 : 5_000)
    isShown = isOnTerminal
    let text = progress()
    if isOnTerminal {
      Output.replaceLine(with: text)
    } else {
      Output.writeError(text + "\n")
    }
  }

  package func clear() {
    if isShown { Output.replaceLine(with: "") }
    isShown = false
  }
}
