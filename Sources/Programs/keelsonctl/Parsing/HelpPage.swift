internal import ArgumentParser
internal import Glibc
internal import KeelsonLinuxEnvironment

/// A command's help, in ArgumentParser's layout.
///
/// The parser's own page would bury the command's flags among the global ones. It can hide flags
/// only from the help and the shell's completion together.
struct HelpPage {
  let path: CommandPath
  var columns = HelpPage.terminalColumns

  private static let labelColumns = 26

  var text: String {
    let root: any ParsableCommand.Type = path.isPlugin ? Plugin.self : Keelsonctl.self
    if path.isPlugin, path.isRoot {
      return Plugin.helpMessage(columns: columns) + "\n\n" + KubectlFlags.help + "\n"
    }
    let declaration = path.declaration
    let hasGlobalFlags = declaration.flags.contains { $0.scope == .global }
    guard hasGlobalFlags, !path.isGroup, path.command != Options.self else {
      return root.helpMessage(for: path.command, columns: columns) + "\n"
    }

    let configuration = path.command.configuration
    let overview = "OVERVIEW: \(configuration.abstract)\n\n\(configuration.discussion)"
    let usage = root.usageString(for: path.command).split(separator: "\n")
    let arguments = declaration.arguments.filter(\.isShown).map { ("<\($0.valueName)>", $0.help) }
    let reference = "  See 'keelsonctl options' for the flags that all commands have."
    let sections: [String?] = [
      wrapped(overview, indent: 0).joined(separator: "\n"),
      "USAGE: " + usage.joined(separator: "\n       "),
      section("ARGUMENTS", arguments), section("OPTIONS", flagEntries(of: declaration)),
      path.isPlugin ? KubectlFlags.help : reference,
    ]
    return sections.compactMap(\.self).joined(separator: "\n\n") + "\n"
  }

  private func flagEntries(of declaration: CommandDeclaration) -> [(String, String)] {
    let flags = declaration.flags.filter { flag in
      let isKubectls = path.isPlugin && KubectlFlags.kubeconfigFlags.contains(flag.name)
      return flag.isShown && [.own, .builtIn].contains(flag.scope) && !isKubectls
    }
    let inverses = flags.compactMap(declaration.inverse)

    return flags.filter { !inverses.contains($0) }.map { flag in
      var label = (flag.letter.map { "-\($0), " } ?? "") + "--" + flag.name
      label += declaration.inverse(of: flag).map { "/--" + $0.name } ?? ""
      label += flag.valueName.map { " <\($0)>" } ?? ""
      return (label, flag.help)
    }
  }

  private func section(_ title: String, _ entries: [(label: String, help: String)]) -> String? {
    if entries.isEmpty { return nil }

    var lines = [title + ":"]
    for entry in entries {
      let label = "  " + entry.label
      var help = wrapped(entry.help, indent: Self.labelColumns)
      if label.count < Self.labelColumns {
        help[0] = label + help[0].dropFirst(label.count)
      } else {
        lines.append(label)
      }
      lines += help
    }
    return lines.joined(separator: "\n")
  }

  /// Breaks a text at spaces. A word that is too long gets a line of its own.
  private func wrapped(_ text: String, indent: Int) -> [String] {
    let width = max(columns - indent, 1)
    var lines: [Substring] = []
    for var rest in text.split(separator: "\n", omittingEmptySubsequences: false) {
      while rest.count > width,
        let space = rest.prefix(width).lastIndex(of: " ") ?? rest.firstIndex(of: " ")
      {
        lines.append(rest[..<space])
        rest = rest[space...].dropFirst()
      }
      lines.append(rest)
    }
    return lines.map { $0.isEmpty ? "" : String(repeating: " ", count: indent) + $0 }
  }

  private static var terminalColumns: Int {
    if let columns = Subprocess.environment["COLUMNS"].flatMap({ Int($0) }), columns > 0 {
      return columns
    }
    var size = winsize()
    let isKnown = unsafe ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 && size.ws_col > 0
    return isKnown ? Int(size.ws_col) : 80
  }
}
