import ArgumentParser
import Testing

@testable import keelsonctl

@Suite("the help of commands")
struct HelpTests {
  /// Returns a command and all its subcommands.
  private static func commands(
    below command: any ParsableCommand.Type = Keelsonctl.self
  ) -> [any ParsableCommand.Type] {
    [command] + command.configuration.subcommands.flatMap { commands(below: $0) }
  }

  @Test("shows the command's own flags, and says where the global ones are")
  func ownFlags() {
    let page = HelpPage.text(Keelsonctl.helpMessage(for: Put.self, columns: 80))
    #expect(page.contains("--prev-kv"))
    #expect(page.contains("--help"))
    #expect(!page.contains("--dial-timeout"))
    #expect(page.hasSuffix("\n\n  See 'keelsonctl options' for the flags that all commands have."))
    let options = HelpPage.text(Keelsonctl.helpMessage(for: Options.self, columns: 80))
    #expect(options.contains("--dial-timeout"))
  }

  @Test("has examples that fit into a line of a terminal")
  func examples() {
    for command in Self.commands() {
      let lines = command.configuration.discussion.split(separator: "\n")
      for line in lines.drop(while: { $0 != "Example:" }) {
        #expect(line.count < 80, "\(command): \(line)")
      }
    }
  }
}
