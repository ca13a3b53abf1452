import ArgumentParser
import Foundation
import Testing

@testable import keelsonctl

@Suite("every command")
struct EveryCommandTests {
  /// A part of ArgumentParser's description of the command tree.
  private struct Command: Decodable {
    struct Argument: Decodable {
      struct Completion: Decodable {}

      var kind: String
      var valueName: String?
      var names: [[String: String]]?
      var completionKind: Completion?
    }

    var commandName: String
    var superCommands: [String]?
    var subcommands: [Command]?
    var arguments: [Argument]?

    var words: [String] { Array((superCommands ?? []).dropFirst()) + [commandName] }
    var leaves: [Command] { subcommands?.flatMap(\.leaves) ?? [self] }
  }

  private struct Tree: Decodable { var command: Command }

  private static let commands = Result {
    try JSONDecoder().decode(Tree.self, from: Data(Keelsonctl._dumpHelp().utf8)).command.leaves
  }

  @Test("refuses an empty or missing value, or treats it as etcdctl and kubectl do")
  func emptyValues() throws {
    var accepted: Set<String> = []
    for command in try Self.commands.get() {
      func normalized(_ flags: [String]) -> [String]? {
        try? ArgumentNormalizer.normalized(command.words + flags + ["--dry-run"])
      }
      let options = (command.arguments ?? []).filter { $0.kind == "option" }
      for name in options.flatMap({ $0.names ?? [] }) {
        let flag = (name["kind"] == "long" ? "--" : "-") + (name["name"] ?? "")
        #expect(normalized([flag]) == nil, "\(command.words) \(flag)")
        #expect(normalized([flag + "="]) == normalized([flag, ""]))
        guard let result = normalized([flag, ""]) else { continue }
        let kept = flag == "--api-group" ? [flag, ""] : []
        #expect(result == command.words + kept + ["--dry-run"])
        accepted.insert(flag == "--prefix" ? command.commandName : String(flag.drop { $0 == "-" }))
      }
    }
    #expect(accepted == FlagTable.omittedIfEmpty.union(["d", "api-group", "make-mirror"]))
  }

  @Test("refuses an empty first argument, except as a key, or as a name that the server checks")
  func emptyArguments() throws {
    let accepting = try Self.commands.get().map(\.words).filter {
      (try? CommandTree.checkEmptyArguments($0 + [""])) != nil && !["user", "role"].contains($0[0])
    }
    #expect(accepting == [["kube", "decode"], ["put"], ["get"], ["del"], ["watch"]])
    try CommandTree.checkEmptyArguments(["lock", "a", "--", "echo", ""])
    try CommandTree.checkEmptyArguments(["kube", "api-resources", "--api-group", ""])
  }

  @Test("completes the paths that it takes")
  func paths() throws {
    let names: Set<String?> = ["file", "filename", "dir", "directory", "folder"]
    for command in try Self.commands.get() {
      for argument in command.arguments ?? [] where names.contains(argument.valueName) {
        #expect(argument.completionKind != nil, "\(command.words) \(argument.names ?? [])")
      }
    }
  }
}
