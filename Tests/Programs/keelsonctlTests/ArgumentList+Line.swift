import KeelsonCommandRuntime

@testable import keelsonctl

extension ArgumentList {
  init(line: String, below root: CommandPath = .keelsonctl) {
    self.init(line.split(separator: " ").map(String.init), below: root)
  }

  /// Returns the command's names, and what the parser gets.
  func normalized() throws(Failure) -> [String] { try path.names + parserArguments() }

  /// The lines that the program prints if it rejects the command line; otherwise none.
  var errorLines: [String] {
    do { _ = try Program.action(for: self) } catch {
      return Program.report(error, of: path).split(separator: "\n").map(String.init)
    }
    return []
  }

  /// The text that the program prints in place of running a command.
  var printedText: String? {
    if case .print(let text)? = try? Program.action(for: self) { text } else { nil }
  }
}
