import ArgumentParser
import Foundation
import Testing

@testable import keelsonctl

@Suite("One spelling")
struct SpellingTests {
  /// A command, and the flags on its help page.
  private struct Page {
    struct Flag {
      var names: [String]
      var help: String
    }

    var path: [String]
    var flags: [Flag]
  }

  private static let pages = pages(of: Keelsonctl.self, at: [])

  private static func pages(of command: any ParsableCommand.Type, at path: [String]) -> [Page] {
    let inner = command.configuration.subcommands
    guard inner.isEmpty else {
      return inner.flatMap { pages(of: $0, at: path + [$0._commandName]) }
    }

    let help = command.helpMessage(columns: 2_000).split(separator: "USAGE:").last ?? ""
    let entry = /(?m)^  (?:-\w, )?(--[\w\/-]+(?:, --[\w-]+)*)(?: <[^>]+>)?\s+(\S.*)$/
    let flags = help.matches(of: entry).map { match in
      let names = match.1.split(separator: ", ").map { String($0.dropFirst(2)) }
      return Page.Flag(names: names, help: String(match.2))
    }
    return [Page(path: path, flags: flags)]
  }

  private static func parsed(_ words: [String]) throws -> any ParsableCommand {
    let normalized = try ArgumentNormalizer.normalized(words)
    return try Keelsonctl.parseAsRoot(CommandTree.parsable(ReleasedSpellings.current(normalized)))
  }

  private static func parsed(_ line: String) throws -> any ParsableCommand {
    try parsed(line.split(separator: " ").map(String.init))
  }

  @Test("no flag has two visible names, in one command or in two")
  func visibleNames() {
    #expect(Self.pages.count > 100)
    var namesByHelp: [String: Set<String>] = [:]
    for page in Self.pages {
      #expect(!page.flags.isEmpty, "\(page.path)")
      for flag in page.flags { namesByHelp[flag.help, default: []].formUnion(flag.names) }
    }
    for (help, names) in namesByHelp { #expect(names.count == 1, "\(names.sorted()): \(help)") }
  }

  @Test("no help page shows a spelling that another one has replaced")
  func replacedNames() {
    let replaced = Set(ReleasedSpellings.renamings.filter { $0.new != nil }.map(\.old))
    let etcdCommands = Set(
      CommandTableTests.rows.filter { $0.flags.contains("--rev") }.map(\.command))
    for page in Self.pages {
      let keepsRev = etcdCommands.contains(page.path.joined(separator: " "))
      for name in page.flags.flatMap(\.names) where name != "rev" || !keepsRev {
        #expect(!replaced.contains(name), "\(page.path) shows --\(name)")
      }
    }
  }

  @Test("keelsonctl and the plugin have the same object commands")
  func objectCommands() throws {
    let names = Kube.configuration.subcommands.map { $0._commandName }
    #expect(Plugin.configuration.subcommands.map { $0._commandName } == names)
    #expect(ObjectCommands.needingEtcdAPI.isSubset(of: names))

    for name in names {
      var rest = [name]
      var flags = try KubectlFlags(removingFrom: &rest)
      do throws(Failure) {
        let line = try Plugin.translated(rest, &flags)
        #expect(line == ["kube", name])
      } catch {
        #expect(error.message.hasSuffix("\n  keelsonctl kube \(name)"))
      }
    }
  }

  @Test(
    "a released spelling means the same as today's",
    arguments: [
      (
        "backup restore --target t --key-file k",
        "backup restore --backup-target t --backup-key-file k"
      ),
      ("backup restore --to-time 10m", "backup restore --at 10m"),
      ("backup export --to-revision 7 f", "backup export --revision 7 f"),
      (
        "backup prune --retention 3 --thinning daily=1",
        "backup prune --backup-retention 3 --backup-thinning daily=1"
      ),
      ("kube recover ns/a --target t", "kube recover ns/a --backup-target t"),
      ("kube decode --rev 3 k", "kube decode --revision 3 k"),
      ("get k --revision 3", "get k --rev 3"),
      ("-w json get k", "get k -o json"),
      ("apply -f a -w json --hex", "kube apply -f a"),
      ("history deploy/a", "kube history deploy/a"),
    ])
  func released(old: String, new: String) throws {
    #expect(String(reflecting: try Self.parsed(old)) == String(reflecting: try Self.parsed(new)))
  }

  @Test("an apply set's name and paths can be arguments or flags")
  func bothForms() throws {
    for line in ["rollback shop", "rollback --applyset shop"] {
      let command = try #require(try Self.parsed(line) as? Rollback)
      #expect(try command.set.name(for: "rollback") == "shop")
    }
    for line in ["apply a b", "apply -f a b", "apply -f a -f b"] {
      let command = try #require(try Self.parsed(line) as? Apply)
      #expect(try command.input.names(for: "apply") == ["a", "b"])
    }
  }

  @Test("every command line in the manual of 0.3.0 is accepted")
  func releasedManual() throws {
    let table = URL(filePath: #filePath).deletingLastPathComponent()
      .appending(path: "Tables/manual-0.3.0.tsv")
    let lines = try String(contentsOf: table, encoding: .utf8).split(separator: "\n").dropFirst()
    #expect(lines.count > 200)

    for line in lines {
      let words = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
      #expect(throws: Never.self, "\(words)") {
        guard words[0] == "kubectl" else { return try Self.parsed(Array(words.dropFirst())) }
        var rest = Array(words.dropFirst(2))
        var flags = try KubectlFlags(removingFrom: &rest)
        return try Self.parsed(try #require(try Plugin.translated(rest, &flags)))
      }
    }
  }

  @Test("--help fits on a screen, and its tasks are valid command lines")
  func frontPage() throws {
    let page = try #require(FrontPage.text(for: ["--help"]))
    let lines = page.split(separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count <= 40)
    #expect(lines.allSatisfy { $0.count <= 100 })
    for task in FrontPage.tasks {
      let command = try Self.parsed(task.command)
      #expect(type(of: command).configuration.subcommands.isEmpty, "\(task.command)")
    }
  }

  @Test("a command in the wrong place leads to the right one")
  func wrongPlace() {
    let unknown = CommandTree.unknownSubcommand(among: ["restore"])
    #expect(unknown?.elsewhere == ["keelsonctl backup restore", "keelsonctl snapshot restore"])
  }
}
