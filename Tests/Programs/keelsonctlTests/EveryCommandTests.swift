import ArgumentParser
import Testing

@testable import keelsonctl

@Suite("every command")
struct EveryCommandTests {
  private static let commands = CommandPath.keelsonctl.leaves

  @Test("refuses an empty or missing value, or treats it as etcdctl and kubectl do")
  func emptyValues() {
    var accepted: Set<String> = []
    for command in Self.commands {
      func arguments(_ flags: [String]) -> [String]? {
        try? ArgumentList(flags, below: command).parserArguments()
      }
      // `options` stands for all commands with the global flags.
      let scope: CommandDeclaration.Flag.Scope = command.command == Options.self ? .global : .own
      for flag in command.declaration.flags where !flag.isBoolean && flag.scope == scope {
        let name = "--" + flag.name
        #expect(arguments([name, "--dry-run"]) == nil, "\(command.title) \(name)")
        guard let result = arguments([name, ""]) else { continue }

        #expect(arguments([name + "="]) == result)
        #expect(result == (flag.name == "api-group" ? [name, ""] : []))
        accepted.insert(flag.name == "prefix" ? command.title : flag.name)
      }
    }
    #expect(accepted == ArgumentList.omittedIfEmpty.union(["api-group", "keelsonctl make-mirror"]))
  }

  @Test("refuses an empty first argument, except as a key, or as a name that the server checks")
  func emptyArguments() throws {
    let accepting = Self.commands.filter {
      (try? ArgumentList([""], below: $0).parserArguments()) != nil
        && !["user", "role"].contains($0.names[0])
    }
    #expect(accepting.map(\.names) == [["kube", "decode"], ["put"], ["get"], ["del"], ["watch"]])
    _ = try ArgumentList(["lock", "a", "--", "echo", ""]).command()
    _ = try ArgumentList(["kube", "api-resources", "--api-group", ""]).command()
  }

  @Test("parses without flags, so that the search for a malformed value blames the right one")
  func noRequiredFlags() {
    for command in Self.commands {
      #expect(throws: Never.self, "\(command.title)") { try command.command.parseAsRoot([]) }
    }
  }

  @Test("completes the paths that its flags take")
  func paths() {
    let names: Set<String?> = ["file", "filename", "dir", "directory", "folder"]
    for command in Self.commands {
      for flag in command.declaration.flags where flag.isShown && names.contains(flag.valueName) {
        #expect(flag.candidates == nil, "\(command.title) --\(flag.name)")
      }
    }
  }
}
