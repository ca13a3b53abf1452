import Foundation
import Testing

@testable import keelson

/// Compares docs/reference/flags.md with the flag table. `KEELSON_REWRITE=1` regenerates the page.
@Suite("The reference page of the server's flags")
struct FlagPageTests {
  private static let file = URL(filePath: #filePath).deletingLastPathComponent()
    .appending(path: "../../../docs/reference/flags.md").standardized

  private static let introduction = """
    # Server flags

    All flags of `keelson`. This page is generated from `Sources/Programs/keelson/Flags/FlagTable.swift`.
    To update it, run `KEELSON_REWRITE=1 make check FILTER=FlagPageTests`.

    Each flag can also be set by an environment variable: for `--data-dir`, `KEELSON_DATA_DIR` or `ETCD_DATA_DIR`.
    The settings of a kube-apiserver, and those for proxying, have only the `KEELSON_` form.
    [Configure a member](../operate/configure-a-member.md) explains precedence and the configuration file.
    Durations are written as `1h30m` or `7d`, and sizes as `1048576`, `500Mi` or `2G`. Lists are separated by commas.
    If a flag's type is a unit, a plain number has that unit. A duration or a size also works, if it is a whole number of the unit:
    `--election-timeout 2s` means `--election-timeout 2000`.

    """

  private static func typeName(_ kind: FlagDefinition.Kind) -> String {
    switch kind {
    case .text: "string"
    case .number: "integer"
    case .amount(let unit): "\(unit)"
    case .size: "size"
    case .boolean: "boolean"
    case .duration: "duration"
    case .list: "list"
    }
  }

  /// Escapes the characters that Markdown would interpret in a table cell.
  private static func escaped(_ help: String) -> String {
    help.map { "*_|<".contains($0) ? "\\\($0)" : String($0) }.joined()
  }

  private static func row(_ flag: FlagDefinition) -> String {
    let alias = "experimental-" + flag.name
    let hasAlias = FlagDefinition.named(alias)?.name == flag.name
    var description = escaped(flag.help)
    if flag.isRepeatable { description += " Can be repeated." }
    if hasAlias { description += " Alias: `--\(alias)`." }
    let value = flag.defaultValue.isEmpty ? "" : "`\(flag.defaultValue)` "
    return "| `--\(flag.name)` | \(typeName(flag.kind)) | \(value)| \(description) |"
  }

  private static func page() -> String {
    var lines = [introduction]
    for group in FlagDefinition.Group.allCases {
      lines += ["## \(group.rawValue)", ""]
      lines += ["| flag | type | default | description |", "| --- | --- | --- | --- |"]
      for flag in FlagDefinition.all where flag.group == group { lines.append(row(flag)) }
      lines.append("")
    }
    return lines.joined(separator: "\n")
  }

  private func expect(_ text: String, in file: URL) throws {
    if ProcessInfo.processInfo.environment["KEELSON_REWRITE"] != nil {
      try text.write(to: file, atomically: true, encoding: .utf8)
    }
    let stored = try String(contentsOf: file, encoding: .utf8)
    let changes = Array(
      text.components(separatedBy: "\n").difference(from: stored.components(separatedBy: "\n")))
    #expect(changes.isEmpty, "\(file.path) is out of date. KEELSON_REWRITE=1 regenerates it")
  }

  @Test("lists every flag with its type, default and help")
  func matchesTable() throws { try expect(Self.page(), in: Self.file) }

  @Test("the chart knows the variables, so that it refuses a misspelt one before a pod does")
  func chartVariables() throws {
    let names = FlagDefinition.all.filter(\.isAccepted).map { $0.variables[0] + "\n" }
    let file = Self.file.deletingLastPathComponent()
      .appending(path: "../../charts/keelson/files/variables.txt").standardized
    try expect(names.sorted().joined(), in: file)
  }
}

extension FlagDefinition {
  fileprivate var isAccepted: Bool { if case .refused = effect { false } else { true } }
}
