internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The flags and arguments that a command declares with ArgumentParser's property wrappers.
package struct CommandDeclaration: Sendable {
  package struct Flag: Sendable, Equatable {
    package enum Scope: Sendable {
      case own
      /// In the section "Global options", which configures the etcd API.
      case global
      /// One of kubectl's global flags, in the plugin.
      case kubectl
      /// It asks for a text, in place of running the command.
      case builtIn
    }

    /// The long name, without dashes.
    package var name: String
    package var letter: Character?
    /// Nil for a boolean flag.
    package var valueName: String?
    package var scope: Scope
    package var help: String
    package var isShown = true
    /// The values that a shell offers; nil if it completes paths.
    package var candidates: [String]? = []

    package init(
      _ name: String, letter: Character? = nil, valueName: String? = nil, scope: Scope,
      help: String = ""
    ) {
      self.name = name
      self.letter = letter
      self.valueName = valueName
      self.scope = scope
      self.help = help
    }

    package var isBoolean: Bool { valueName == nil }
  }

  package struct Argument: Sendable {
    package let valueName: String
    package let help: String
    package let isShown: Bool
    package let isRepeating: Bool
    /// Whether it takes the words after `--`.
    package let followsSeparator: Bool
  }

  package var flags: [Flag] = []
  package var arguments: [Argument] = []

  /// - Parameter dump: the result of `_dumpHelp()`, which is the parser's only description as data.
  ///   That of a command group includes all its commands, and is slow.
  package init(dump: String) {
    guard let root = try? Value(json: Bytes(dump.utf8)) else {
      fatalError("ArgumentParser's description of a command is not JSON")
    }
    for entry in root.list("command", "arguments") {
      if entry["kind"] == "positional" {
        arguments.append(Argument(entry))
      } else if case let flag = Flag(entry), flag.name != "help" {
        flags.append(flag)
      }
    }
  }

  package func flag(named name: some StringProtocol) -> Flag? { flags.first { $0.name == name } }

  /// Returns the `--no-` form of a boolean flag.
  package func inverse(of flag: Flag) -> Flag? {
    flag.isBoolean ? self.flag(named: "no-" + flag.name) : nil
  }

  /// Returns the flag that the user has probably meant, with its dashes.
  ///
  /// A switch can widen a deletion or turn a check off, and similar names can be opposites:
  /// `--no-prune` does not mean `--prune`. So a switch is suggested only for a slip of one key.
  /// - Parameter spelling: an unknown flag, such as `--prun` or `-o`.
  package func suggestion(for spelling: String) -> String? {
    let shown = flags.filter(\.isShown)
    let harmless = shown.filter { !$0.isBoolean || $0.name == "dry-run" }.map(\.name)
    guard spelling.hasPrefix("--") else {
      let sameLetter = shown.filter { $0.name.hasPrefix(spelling.dropFirst()) }
      guard sameLetter.count == 1, !sameLetter[0].isBoolean else { return nil }
      return "--" + sameLetter[0].name
    }

    let word = spelling.dropFirst(2).lowercased()
    // The first letter keeps `--include` from `--exclude`.
    let sameLetter = harmless.filter { $0.first == word.first }.map { ByteString($0) }
    let slip = shown.map(\.name).first { EditDistance.between($0, word) <= 1 }
    let near = EditDistance.nearest(ByteString(word), among: sameLetter).first.map(String.init)
    let longer = harmless.first { $0.hasPrefix(word) || $0.hasSuffix("-" + word) }
    return (slip ?? near ?? longer).map { "--" + $0 }
  }
}

extension CommandDeclaration.Flag {
  fileprivate init(_ entry: Value) {
    func name(_ kind: Value) -> String? {
      entry.list("names").first { $0["kind"] == kind }.map { String($0.string("name")) }
    }
    self.init(
      name("long") ?? "", letter: name("short")?.first,
      valueName: entry["kind"] == "option" ? String(entry.string("valueName")) : nil,
      scope: entry["sectionTitle"] == "Global options" ? .global : .own, help: entry.helpText)
    isShown = entry["shouldDisplay"] != false
    if let completion = entry["completionKind"] {
      candidates = completion["list"].map {
        $0.list("values").compactMap(\.string).map(String.init)
      }
    }
  }
}

extension CommandDeclaration.Argument {
  fileprivate init(_ entry: Value) {
    valueName = String(entry.string("valueName"))
    help = entry.helpText
    isShown = entry["shouldDisplay"] != false
    isRepeating = entry["isRepeating"] == true
    followsSeparator = entry["parsingStrategy"] == "postTerminator"
  }
}

extension Value {
  /// The description of a flag or an argument, with its default.
  fileprivate var helpText: String {
    let abstract = String(string("abstract"))
    let initial = String(string("defaultValue"))
    return initial.isEmpty ? abstract : "\(abstract) (default: \(initial))"
  }
}
