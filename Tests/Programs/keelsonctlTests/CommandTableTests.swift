import ArgumentParser
import Foundation
import Testing

@testable import keelsonctl

/// Compares the commands with the command tables of etcdctl and etcdutl. Every entry must be present, or omitted with a
/// reason.
@Suite("the commands compared with etcd's")
struct CommandTableTests {
  struct Row: Sendable {
    var tool: String
    var command: String
    var flags: [String]
  }

  /// Omitted commands. One that has been added since may stay listed for a while.
  static let leftOutCommands = [
    "etcdutl migrate":
      "the data directory has a format of its own, which no release but the first has written so far"
  ]

  /// Flags that are left out, by command and flag.
  static let leftOutFlags = [
    "etcdctl txn ---": "no flag, but what etcdctl's own page shows in its place",
    "etcdutl defrag --timeout": "a directory that a server runs in is refused at once",
    "etcdutl hashkv --timeout": "nothing is locked that could be waited for",
    "etcdutl version --timeout": "nothing is locked that could be waited for",
    "etcdutl snapshot --timeout": "nothing is locked that could be waited for",
    "etcdutl snapshot restore --timeout": "nothing is locked that could be waited for",
    "etcdutl snapshot status --timeout": "nothing is locked that could be waited for",
    "etcdutl snapshot restore --initial-memory-map-size": "no file is mapped into memory",
  ]

  static let rows: [Row] = ["etcdctl", "etcdutl"].flatMap { tool -> [Row] in
    let folder = URL(filePath: #filePath).deletingLastPathComponent().path
    let text = try? String(
      contentsOfFile: "\(folder)/Tables/\(tool)-commands.tsv", encoding: .utf8)
    return (text ?? "").split(separator: "\n").dropFirst(2).map { line in
      let columns = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
      let flags = columns.count > 2 ? columns[2].split(separator: " ").map(String.init) : []
      return Row(tool: tool, command: columns[0], flags: flags)
    }
  }

  private func command(_ line: String) -> CommandPath? {
    let arguments = ArgumentList(line: line)
    return arguments.words.isEmpty ? arguments.path : nil
  }

  private func accepts(_ flag: String, _ command: CommandPath) -> Bool {
    ArgumentList([flag], below: command).unknownFlag == nil
  }

  @Test("every command and flag of theirs is accepted, or left out with a reason")
  func complete() throws {
    #expect(Self.rows.count > 65)
    for row in Self.rows {
      let name = row.command.isEmpty ? row.tool : "\(row.tool) \(row.command)"
      guard let command = command(row.command) else {
        #expect(Self.leftOutCommands[name] != nil, "\(name) is not there")
        continue
      }
      if row.command.isEmpty { continue }
      // The flags of a command group are those of its commands.
      for flag in row.flags where Self.leftOutFlags["\(name) \(flag)"] == nil {
        #expect(command.leaves.contains { accepts(flag, $0) }, "\(name) \(flag) is not there")
      }
    }
  }

  @Test("every listed omission exists in etcd's tools, and each omitted flag is really absent")
  func leftOut() {
    let names = Set(Self.rows.map { "\($0.tool) \($0.command)" })
    for name in Self.leftOutCommands.keys { #expect(names.contains(name), "\(name)") }
    for entry in Self.leftOutFlags.keys {
      let words = entry.split(separator: " ")
      let (name, flag) = (words.dropLast().joined(separator: " "), String(words.last ?? ""))
      let row = Self.rows.first { "\($0.tool) \($0.command)" == name }
      #expect(row?.flags.contains(flag) == true, "\(entry)")
      guard let command = row.flatMap({ command($0.command) }) else { continue }
      #expect(!accepts(flag, command), "\(entry) is there after all")
    }
  }

  @Test(
    "help for an unknown command is an error that names the closest one",
    arguments: [
      (["leese", "--help"], "leese", "keelsonctl", ["lease"]),
      (["lease", "gran", "--help"], "gran", "keelsonctl lease", ["grant"]),
      (["lease", "nosuchthing", "-h"], "nosuchthing", "keelsonctl lease", []),
      (["help", "snapshot", "stats"], "stats", "keelsonctl snapshot", ["status"]),
      (["barrier", "rel", "--help"], "rel", "keelsonctl barrier", ["release"]),
    ])
  func strangers(words: [String], word: String, parent: String, similar: [String]) {
    let lines = ArgumentList(words).errorLines
    #expect(lines.first == "Error: unknown command \"\(word)\" for \"\(parent)\"")
    #expect(lines.last == "Run '\(parent) --help' for usage.")
    #expect(lines.first { $0.hasPrefix("\t") } == similar.first.map { "\t" + $0 })
  }

  @Test("help for an existing command is not an error")
  func known() {
    for words in [
      ["--help"], ["lease", "grant", "--help"], ["help"], ["help", "lease"], ["get", "x", "-h"],
      ["lock", "l", "--", "leese", "--help"],
    ] { #expect(ArgumentList(words).errorLines == [], "\(words)") }
  }
}
