internal import KeelsonCommandRuntime
internal import KeelsonObjectPrinting

/// What an export has written, left out and failed to read.
struct ExportReport {
  var count = 0
  var unreadKinds: [String] = []
  var forbiddenKinds: [String] = []
  /// The kinds whose lists are incomplete, by what they lack.
  var partialKinds: [String: [String]] = [:]
  private var omissions: [String: (count: Int, titles: [String])] = [:]
  private var failures = 0

  private static let titlesMax = 5

  mutating func leaveOut(_ title: String, as reason: String) {
    var (count, titles) = omissions[reason] ?? (0, [])
    count += 1
    if count <= Self.titlesMax { titles.append(title) }
    omissions[reason] = (count, titles)
  }

  mutating func fail(_ message: String) {
    failures += 1
    Output.writeError(TerminalText.printable(message) + "\n")
  }

  func checkComplete() throws(Failure) {
    if failures == 0 { return }
    throw Failure(
      .error,
      "nothing is exported after \(counted(failures, "error")): name kinds, or use --exclude")
  }

  func print(for path: String) {
    if !unreadKinds.isEmpty {
      Output.writeError("left out: all \(unreadKinds.joined(separator: ", "))\n")
    }
    if !forbiddenKinds.isEmpty {
      let kinds = TerminalText.printable(forbiddenKinds.joined(separator: ", "))
      Output.writeError("left out (this user may not list them): all \(kinds)\n")
    }
    for (lacking, kinds) in partialKinds.sorted(by: { $0.key < $1.key }) {
      let text = "left out (\(lacking)): \(kinds.joined(separator: ", "))"
      Output.writeError(TerminalText.printable(text) + "\n")
    }
    for (reason, found) in omissions.sorted(by: { $0.key < $1.key }) {
      let titles = TerminalText.printable(found.titles.joined(separator: ", "))
      let rest = found.count > Self.titlesMax ? " and \(found.count - Self.titlesMax) more" : ""
      Output.writeError("left out (\(reason)): \(titles)\(rest)\n")
    }
    Output.write("\(counted(count, "object")) exported to \(path)\n")
  }
}
