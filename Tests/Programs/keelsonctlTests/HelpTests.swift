import ArgumentParser
import Testing

@testable import keelsonctl

@Suite("the help of commands")
struct HelpTests {
  private static func paths(below path: CommandPath = .keelsonctl) -> [CommandPath] {
    [path] + path.children.flatMap(paths)
  }

  @Test("shows the command's own flags, and says where the global ones are")
  func ownFlags() throws {
    let page = try #require(ArgumentList(line: "put --help").printedText)
    #expect(page.contains("--prev-kv"))
    #expect(!page.contains("--dial-timeout"))
    #expect(
      page.hasSuffix("\n\n  See 'keelsonctl options' for the flags that all commands have.\n"))
    #expect(ArgumentList(line: "options -h").printedText?.contains("--dial-timeout") == true)
  }

  @Test("is the parser's own page, apart from the global flags")
  func layout() {
    for path in CommandPath.keelsonctl.leaves where path.command != Options.self {
      let parsers = Keelsonctl.helpMessage(for: path.command, columns: 2_000)
      let expected = parsers.replacing(/GLOBAL OPTIONS:\n(.+\n)+\n/, with: "")
      #expect(HelpPage(path: path, columns: 2_000).text.hasPrefix(expected), "\(path.title)")
    }
  }

  @Test("wraps its text to the terminal, and loses no word")
  func wrapping() {
    let path = ArgumentList(line: "kube undo").path
    let narrow = HelpPage(path: path, columns: 80).text
    let wide = HelpPage(path: path, columns: 2_000).text
    #expect(
      narrow.split(whereSeparator: \.isWhitespace) == wide.split(whereSeparator: \.isWhitespace))
    #expect(narrow.split(separator: "\n").allSatisfy { $0.count <= 80 || $0.hasPrefix("USAGE:") })
  }

  @Test("of the plugin leaves out the flags that concern only the etcd API")
  func plugin() throws {
    let rollback = try #require(ArgumentList(line: "help rollback", below: .plugin).printedText)
    #expect(!rollback.contains("--etcd-prefix"))
    #expect(rollback.contains("kubectl's flags work too"))

    // A snapshot has the keys of the etcd API.
    let get = try #require(ArgumentList(line: "get -h", below: .plugin).printedText)
    #expect(get.contains("--etcd-prefix"))
    #expect(!get.contains("--watch-only"))
  }

  @Test("has examples that fit into a line of a terminal")
  func examples() {
    for path in Self.paths() {
      let lines = path.command.configuration.discussion.split(separator: "\n")
      #expect(lines.contains("Example:"), "\(path.title)")
      for line in lines.drop(while: { $0 != "Example:" }) {
        #expect(line.count < 80, "\(path.title): \(line)")
      }
    }
  }
}
