internal import ArgumentParser

struct Completion: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "completion",
    abstract: "Prints a script that completes commands and flags in a shell.",
    usage: "keelsonctl completion bash|zsh|fish",
    examples: ["source <(keelsonctl completion bash)"])

  @Argument(help: ArgumentHelp("The shell.", valueName: "shell"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() throws {
    guard words.count == 1, let shell = CompletionShell(rawValue: words[0]) else {
      throw Failure.badArguments("completion command needs one of bash, zsh or fish")
    }
    Output.write(Self.script(for: shell) + "\n")
  }

  /// Responds to a completion script, which calls the program for the words that it cannot list.
  static func printCandidates(for arguments: [String]) -> Int32 {
    // The parser returns the candidates as an error.
    do { _ = try Keelsonctl.parseAsRoot(arguments) } catch {
      guard Keelsonctl.exitCode(for: error) == .success else { return ExitStatus.error.rawValue }
      Output.write(Keelsonctl.fullMessage(for: error) + "\n")
    }
    return 0
  }

  static func script(for shell: CompletionShell) -> String {
    let script = Keelsonctl.completionScript(for: shell)
    guard shell == .fish else { return script }
    return script.split(separator: "\n", omittingEmptySubsequences: false)
      .map(checkingCommandFirst).joined(separator: "\n")
  }

  /// Gives a flag's rule a first condition that all flags of its command share. Each condition parses the whole command
  /// line, which takes seconds for thousands of flags, but fish evaluates equal conditions only once.
  private static func checkingCommandFirst(_ rule: Substring) -> String {
    let condition = "-n '__keelsonctl_should_offer_completions_for_flags_or_options "
    let parts = rule.split(separator: "\"", maxSplits: 2)
    guard parts.count == 3, parts[0].hasSuffix(condition) else { return String(rule) }

    let command = "\"\(parts[1])\""
    return "\(parts[0])\(command)' \(condition)\(command)\(parts[2])"
  }
}
