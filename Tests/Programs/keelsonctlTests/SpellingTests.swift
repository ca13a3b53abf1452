import ArgumentParser
import Testing

@testable import keelsonctl

@Suite("One spelling")
struct SpellingTests {
  /// A command, and the flags on its help page.
  private struct Page {
    struct Flag {
      var names: [String]
      var valueName: String?
      var help: String
    }

    var path: [String]
    var flags: [Flag]
    /// The names of the positional arguments.
    var arguments: [String]

    var name: String { path.joined(separator: " ") }

    func has(_ flag: String) -> Bool { flags.contains { $0.names.contains(flag) } }
  }

  private static let pages = pages(of: Keelsonctl.self, at: [])

  private static func pages(of command: any ParsableCommand.Type, at path: [String]) -> [Page] {
    let inner = command.configuration.subcommands
    guard inner.isEmpty else {
      return inner.flatMap { pages(of: $0, at: path + [$0._commandName]) }
    }

    let help = command.helpMessage(columns: 2_000).split(separator: "USAGE:").last ?? ""
    let entry = /(?m)^  (?:-\w, )?(--[\w\/-]+(?:, --[\w-]+)*)(?: <([^>]+)>)?\s+(\S.*)$/
    let flags = help.matches(of: entry).map { match in
      let names = match.1.split(separator: ", ").map { String($0.dropFirst(2)) }
      return Page.Flag(names: names, valueName: match.2.map(String.init), help: String(match.3))
    }
    let arguments = help.matches(of: /(?m)^  <([^>]+)>/).map { String($0.1) }
    return [Page(path: path, flags: flags, arguments: arguments)]
  }

  private static func translated(_ words: [String]) throws -> [String] {
    let normalized = try ArgumentNormalizer.normalized(words)
    return try PathArguments.declared(CommandTree.parsable(ReleasedSpellings.current(normalized)))
  }

  private static func parsed(_ words: [String]) throws -> any ParsableCommand {
    try Keelsonctl.parseAsRoot(translated(words))
  }

  /// Returns the lines of the parser's error, or none if it accepts the command line.
  private static func refusal(_ line: String) throws -> [String] {
    let words = line.split(separator: " ").map(String.init)
    let arguments = try translated(words)
    do {
      _ = try Keelsonctl.parseAsRoot(arguments)
      return []
    } catch {
      return ParseFailure.lines(
        for: Keelsonctl.message(for: error), arguments: arguments, typed: words)
    }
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

  @Test("every command whose operand is a path takes it as an argument and as a flag")
  func paths() throws {
    let pathFlags = ["filename", "out", "dir", "data-dir", "snapshot"]
    // An argument could as well mean a kind, a key file, a name, a backup or an endpoint there.
    let ambiguous: Set = [
      "kube api-resources", "kube reencrypt", "pki ca", "backup restore", "defrag",
    ]

    var checked: Set<String> = []
    for page in Self.pages where !ambiguous.contains(page.name) {
      let hasArgument = page.arguments.contains(where: ["file", "filename", "directory"].contains)
      let hasFlag = pathFlags.contains(where: page.has)
      guard hasArgument || (hasFlag && page.arguments.isEmpty) else { continue }
      checked.insert(page.name)
      if hasArgument, page.has("filename") { continue }

      let flag = try #require(PathArguments.flag(of: page.path), "\(page.name) has only one form")
      let withArgument = try Self.parsed("\(page.name) some/path")
      let withFlag = try Self.parsed("\(page.name) --\(flag) some/path")
      #expect(String(reflecting: withArgument) == String(reflecting: withFlag))
      #expect(String(reflecting: withArgument).contains("some/path"))
    }
    #expect(checked.isSuperset(of: ["kube apply", "kube preflight", "snapshot save", "envtest"]))
  }

  @Test("export takes its folder as the first argument, unless a flag names it")
  func exportFolder() throws {
    for line in ["export shop pods", "export --out shop pods", "export pods -o shop"] {
      let command = try #require(try Self.parsed(line) as? Export)
      #expect(try command.folderName() == "shop")
      #expect(command.kindArguments == ["pods"])
    }
  }

  @Test(
    "a second path does not replace the first",
    arguments: ["kube preflight a --snapshot b", "kube usage a b", "snapshot save a --out b"])
  func twoPaths(line: String) {
    let failure = #expect(throws: Failure.self) { try Self.parsed(line) }
    #expect(failure?.message.contains("takes one path") == true)
  }

  @Test("every command takes both --at and --revision, or its error says what to use")
  func moments() throws {
    for page in Self.pages {
      #expect(page.has("at") == page.has("revision"), "\(page.name)")
      // The parser reports a missing flag before an unknown one.
      let line = page.name == "kube init-cluster" ? page.name + " dir" : page.name
      let lines = try Self.refusal(line + " --at 10m")
      if page.has("at") {
        #expect(lines.isEmpty, "\(page.name)")
        continue
      }

      #expect(lines.first == "unknown flag: --at", "\(page.name)")
      let hint = try #require(lines.dropFirst().first, "\(page.name)")
      if page.has("rev") { #expect(hint.hasSuffix("with --rev."), "\(page.name)") }
      // A flag outside quotes is one of this command.
      for match in hint.replacing(/\s'[^']*'/, with: "").matches(of: /--([a-z-]+)/) {
        #expect(page.has(String(match.1)), "\(page.name): \(hint)")
      }
    }
  }

  @Test(
    "an error has the flag as the user typed it, and a hint that fits the command",
    arguments: [
      ("cluster check -w json", "-w", nil), ("cluster check -wjson", "-w", nil),
      ("cluster check --write-out=json", "--write-out", nil), ("cluster check -o json", "-o", nil),
      ("kube usage --nosuch x y", "--nosuch", nil),
      ("backup list --to-time 1h", "--to-time", "kube get --at"),
      ("kube get pods --rev 3", "--rev", "--revision for a number"),
      ("rollback shop --revision 3", "--revision", "with --to"),
      ("backup verify --at 1h", "--at", "with --backup"),
      ("snapshot restore f --at 1h", "--at", "backup export --at"),
    ] as [(String, String, String?)])
  func unknownFlags(line: String, flag: String, hint: String?) throws {
    let lines = try Self.refusal(line)
    #expect(lines.first == "unknown flag: \(flag)")
    #expect(lines.count == (hint == nil ? 1 : 2))
    if let hint { #expect(lines.last?.contains(hint) == true) }
  }

  @Test("every flag that counts seconds or days also takes a duration")
  func units() throws {
    let durations = ["seconds": ("120", "2m"), "days": ("2", "48h")]
    var count = 0
    for page in Self.pages {
      for flag in page.flags {
        guard let unit = flag.valueName, let (number, duration) = durations[unit] else {
          #expect(!["ttl", "days"].contains(flag.names[0]), "\(page.name)")
          continue
        }
        count += 1

        let line = "\(page.name) --\(flag.names[0]) "
        let plain = String(reflecting: try Self.parsed(line + number))
        #expect(String(reflecting: try Self.parsed(line + duration)) == plain)
        let error = try #require(try Self.refusal(line + "1500ms").first)
        #expect(error.contains("a whole number of \(unit) is expected"))
      }
    }
    #expect(count >= 12)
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
