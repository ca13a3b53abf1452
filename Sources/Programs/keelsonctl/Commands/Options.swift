internal import ArgumentParser

struct Options: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "options",
    abstract: "Lists the global flags.",
    usage: "keelsonctl options",
    examples: ["keelsonctl options"])

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() {
    Output.write("The following options can be passed to any command:\n\n")
    Output.write(Options.helpMessage(columns: 100) + "\n")
  }
}
