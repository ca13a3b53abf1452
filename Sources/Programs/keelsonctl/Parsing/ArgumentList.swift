/// A command line, split by the syntax of etcdctl and kubectl, which is that of Go's pflag and Cobra.
///
/// ArgumentParser lacks these parts of it: flags may stand before the command's name, a boolean flag
/// may have a value (`--hex=false`), and a short flag may be joined with its value or with others
/// (`-wjson`, `-Aw`). Splitting never fails, so that help and completion work on any line.
struct ArgumentList: Sendable {
  enum Element: Sendable {
    /// A word of the command's name.
    case name(String)
    case word(String)
    case flag(GivenFlag)

    /// The element for a command line in a message.
    var words: [String] {
      switch self {
      case .name(let word), .word(let word): [word]
      case .flag(let flag): flag.words
      }
    }
  }

  let path: CommandPath
  let declaration: CommandDeclaration
  /// What stands before `--`, in the order in which it was typed.
  private(set) var elements: [Element] = []
  /// The words after `--`; nil if there is no such separator.
  let trailing: [String]?

  init(_ arguments: [String], below root: CommandPath = .keelsonctl) {
    let head = Array(arguments.prefix { $0 != "--" })
    let trailing = head.count < arguments.count ? Array(arguments[(head.count + 1)...]) : nil

    // Only the command knows which flags take a value, and a value may look like a command's name.
    var fallback: ArgumentList?
    for reading in Reading(path: root).continuations(in: head) {
      let list = ArgumentList(head, trailing, as: reading)
      guard list.startsWithNames(count: reading.positions.count) else { continue }
      if !reading.path.isGroup, list.unknownFlag == nil {
        self = list
        return
      }
      fallback = fallback ?? list
    }
    self = fallback ?? ArgumentList(head, trailing, as: Reading(path: root))
  }

  var flags: [GivenFlag] {
    elements.compactMap { if case .flag(let flag) = $0 { flag } else { nil } }
  }

  /// The positional arguments before `--`.
  var words: [String] {
    elements.compactMap { if case .word(let word) = $0 { word } else { nil } }
  }

  var unknownFlag: GivenFlag? { flags.first { $0.declared == nil } }

  /// Returns the last occurrence of a declared flag.
  func flag(named name: String) -> GivenFlag? { flags.last { $0.declared?.name == name } }

  // MARK: Finding the command

  /// A command that the arguments may name.
  private struct Reading {
    let path: CommandPath
    /// The indices of the arguments that name it.
    var positions: [Int] = []

    /// Returns the readings that begin with this one, with the longest and earliest names first.
    func continuations(in arguments: [String]) -> [Reading] {
      guard path.isGroup else { return [self] }

      var found: [Reading] = []
      let start = positions.last.map { $0 + 1 } ?? 0
      for index in start..<arguments.count where !arguments[index].isFlag {
        if let child = path.child(named: arguments[index]) {
          found += Reading(path: child, positions: positions + [index]).continuations(in: arguments)
        }
        let mayBeValue = index > start && arguments[index - 1].isFlag
        if !mayBeValue { break }
      }
      return found + [self]
    }
  }

  /// Returns whether no flag has taken a name for its value, and no other word precedes a name.
  private func startsWithNames(count: Int) -> Bool {
    var names = 0
    for element in elements where names < count {
      switch element {
      case .name: names += 1
      case .word: return false
      case .flag: continue
      }
    }
    return names == count
  }

  // MARK: Splitting

  private init(_ head: [String], _ trailing: [String]?, as reading: Reading) {
    path = reading.path
    declaration = path.declaration
    self.trailing = trailing

    var rest = Array(head.enumerated())[...]
    var isBehindKube = path.isPlugin
    while let (index, argument) = rest.popFirst() {
      if reading.positions.contains(index) {
        elements.append(.name(argument))
        isBehindKube = isBehindKube || argument == "kube"
        continue
      }
      guard argument.isFlag else {
        elements.append(.word(argument))
        continue
      }

      var given =
        argument.hasPrefix("--")
        ? [longFlag(argument)] : shortFlags(argument, isBehindKube: isBehindKube)
      let last = given.count - 1
      if let next = rest.first,
        takes(given[last], next.element, isName: reading.positions.contains(next.offset))
      {
        given[last].value = next.element
        given[last].hasSeparateValue = true
        rest.removeFirst()
      }
      elements += given.map(Element.flag)
    }
  }

  /// etcdctl's name for `--output`, and the name that all other commands have for etcdctl's `--rev`.
  private static let synonyms: [Substring: String] = ["write-out": "output", "revision": "rev"]

  private func longFlag(_ argument: String) -> GivenFlag {
    let name = argument.dropFirst(2).prefix { $0 != "=" }
    let rest = argument[name.endIndex...]
    let declared =
      declaration.flag(named: name) ?? Self.synonyms[name].flatMap { declaration.flag(named: $0) }
    return GivenFlag(
      spelling: "--" + name, declared: declared,
      value: rest.isEmpty ? nil : String(rest.dropFirst()))
  }

  private func shortFlags(_ argument: String, isBehindKube: Bool) -> [GivenFlag] {
    var given: [GivenFlag] = []
    var rest = argument.dropFirst()
    while let letter = rest.popFirst() {
      // -w is --write-out in etcdctl, and --watch in kubectl.
      let declared =
        letter == "w" && !isBehindKube
        ? declaration.flag(named: "output") : declaration.flags.first { $0.letter == letter }
      var flag = GivenFlag(spelling: "-\(letter)", declared: declared)

      let endsWithValue = rest.first == "=" || (declared?.isBoolean != true && !rest.isEmpty)
      if endsWithValue {
        flag.value = String(rest.dropFirst(rest.first == "=" ? 1 : 0))
        rest = ""
      }
      given.append(flag)
    }
    return given
  }

  /// Returns whether the argument after a flag is its value.
  private func takes(_ flag: GivenFlag, _ next: String, isName: Bool) -> Bool {
    guard flag.value == nil else { return false }
    guard let declared = flag.declared else { return !isName && !next.isFlag }
    if declared.isBoolean { return false }
    guard next.isFlag else { return true }

    // An unset shell variable must not change what a command does, so a flag is never a value.
    // Other words with a dash are, such as negative numbers and passwords.
    if declared.scope == .kubectl { return false }
    let spelling = next.prefix { $0 != "=" }
    guard spelling.hasPrefix("--") || (spelling.count == 2 && spelling.last?.isLetter == true)
    else {
      return true
    }
    return !Self.spellings(in: declaration).contains(spelling)
      && !Self.spellingsOfAllCommands.contains(spelling)
  }

  /// Reading every command's declaration is slow, but few command lines need it.
  private static let spellingsOfAllCommands = Set(
    CommandPath.keelsonctl.leaves.flatMap { spellings(in: $0.declaration) }
      + synonyms.keys.map { "--" + $0 })

  private static func spellings(in declaration: CommandDeclaration) -> [Substring] {
    declaration.flags.flatMap { flag -> [Substring] in
      ["--\(flag.name)"] + (flag.letter.map { ["-\($0)"] } ?? [])
    }
  }
}

extension String {
  /// A single dash is a word, which stands for standard input.
  fileprivate var isFlag: Bool { hasPrefix("-") && self != "-" }
}
