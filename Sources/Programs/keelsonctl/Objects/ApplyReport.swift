internal import Glibc
internal import Manifests

/// Prints the result for each object, and shows the progress of a long import on a terminal.
final class ApplyReport {
  private let suffix: String
  /// The total bytes to read, if known.
  private let totalBytes: Int?
  private let isOutputTerminal = isatty(STDOUT_FILENO) == 1
  private let showsProgress = isatty(STDERR_FILENO) == 1
  private let start = WallClock.seconds
  private var lastProgress: Int64 = 0
  private var isProgressShown = false
  private var objects = 0
  private var bytesRead = 0
  private var lines: [UInt8] = []

  /// The size of the output buffer. Output to a terminal is not buffered.
  private static let bufferBytes = 32 * 1024
  /// Seconds before the progress bar appears.
  private static let patience: Int64 = 2

  init(suffix: String, files: [any ManifestFile]) {
    self.suffix = suffix
    var total: Int? = 0
    let readings = ManifestImport<KeelsonStore>.readings
    for file in files {
      total = total.flatMap { sum in file.byteCount.map { sum + readings * $0 } }
    }
    totalBytes = total
  }

  func take(_ event: ManifestImport<KeelsonStore>.Event) {
    switch event {
    case .imported(let manifest, let action, let difference):
      objects += 1
      line("\(TerminalText.printable(manifest.title)) \(action.rawValue)\(suffix)\n")
      if !difference.isEmpty {
        for part in difference.split(separator: "\n") {
          line(TerminalText.printable(String(part)) + "\n")
        }
      }
    case .pruned(let title):
      objects += 1
      line("\(TerminalText.printable(title)) pruned\(suffix)\n")
    case .failed(let error):
      objects += 1
      flush()
      hideProgress()
      Output.writeError("\(error)\n")
    case .warned(let warning):
      flush()
      hideProgress()
      Output.writeError("Warning: \(warning)\n")
    case .progressed(let bytes):
      bytesRead = bytes
      showProgress()
    }
  }

  func finish() {
    hideProgress()
    flush()
  }

  private func line(_ text: String) {
    if isOutputTerminal { hideProgress() }
    lines += text.utf8
    if isOutputTerminal || lines.count >= Self.bufferBytes { flush() }
  }

  private func flush() {
    if lines.isEmpty { return }
    Output.write(lines)
    lines.removeAll(keepingCapacity: true)
  }

  private func showProgress() {
    let now = WallClock.seconds
    guard showsProgress, now - start >= Self.patience, now != lastProgress else { return }
    lastProgress = now
    isProgressShown = true
    let rate = objects / Int(max(1, now - start))
    var text = "\(objects) objects, \(rate) a second"
    if let totalBytes, totalBytes > 0 {
      let share = min(100, bytesRead * 100 / totalBytes)
      let filled = share * 30 / 100
      text =
        "[" + String(repeating: "=", count: filled) + String(repeating: " ", count: 30 - filled)
        + "] \(share) %  " + text
    }
    Output.writeError("\r\u{1b}[K\(text)")
  }

  private func hideProgress() {
    guard isProgressShown else { return }
    isProgressShown = false
    Output.writeError("\r\u{1b}[K")
  }
}
