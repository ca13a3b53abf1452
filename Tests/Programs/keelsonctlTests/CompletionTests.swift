import ArgumentParser
import Foundation
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

@testable import keelsonctl

@Suite("completion in shells")
struct CompletionTests {
  /// `scripts/build/install-host-packages --tests` installs all three shells.
  private static func path(of shell: String) -> String? {
    ["/bin", "/usr/bin", "/usr/local/bin"].map { $0 + "/" + shell }
      .first(where: FileManager.default.isExecutableFile)
  }

  private static func needs(_ shell: String) -> ConditionTrait {
    .enabled(if: path(of: shell) != nil, "\(shell) is not installed")
  }

  private func shell(_ name: String, _ arguments: [String]) throws -> (code: Int32, text: String) {
    let path = try #require(Self.path(of: name))
    let process = Process()
    process.executableURL = URL(filePath: path)
    process.arguments = arguments
    let pipe = Pipe()
    process.standardOutput = pipe
    process.standardError = pipe
    try process.run()
    let data = pipe.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    return (process.terminationStatus, String(decoding: data, as: UTF8.self))
  }

  /// Generated once, because a debug build takes seconds for it.
  private static let scripts = Dictionary(
    uniqueKeysWithValues: CompletionShell.allCases.map {
      ($0.rawValue, Completion.script(for: $0))
    })

  private func withScript(_ shell: CompletionShell, _ body: (String) throws -> Void) throws {
    let path = NSTemporaryDirectory() + "keelsonctl-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: path) }
    try Self.scripts[shell.rawValue]?.write(toFile: path, atomically: true, encoding: .utf8)
    try body(path)
  }

  @Test(
    "the scripts are read by their shells without an error", needs("zsh"), needs("fish"),
    arguments: ["bash", "zsh", "fish"])
  func syntax(name: String) throws {
    try withScript(try #require(CompletionShell(rawValue: name))) { path in
      let response = try shell(name, ["-n", path])
      #expect(response.code == 0 && response.text.isEmpty, "\(response.text)")
    }
  }

  /// Command lines, and their expected completions.
  private static let lines = [
    ("keelsonctl snap", "snapshot"), ("keelsonctl lease g", "grant"),
    ("keelsonctl barrier e", "enter"), ("keelsonctl get --keys", "--keys-only"),
  ]

  @Test("fish completes commands, subcommands and flags", needs("fish"), arguments: lines)
  func fish(line: String, expected: String) throws {
    try withScript(.fish) { path in
      let response = try shell(
        "fish", ["--no-config", "-c", "source \(path); complete -C '\(line)'"])
      let replies = response.text.split(separator: "\n").map { $0.prefix { $0 != "\t" } }
      #expect(replies.contains { $0 == expected }, "\(response.text)")
    }
  }

  @Test("fish skips the flags of other commands with one condition for each command")
  func fishConditions() throws {
    let script = try #require(Self.scripts["fish"])
    let rules = script.split(separator: "\n").map { $0.split(separator: "'", maxSplits: 4) }
    let conditions = rules.filter { $0.count > 3 && $0[2] == " -n " }.map { $0[3] }
    #expect(Set(conditions).count < conditions.count / 10)
  }

  /// Prints what zsh offers for the line $2 with the completions in the folder $1. Completions work only in a terminal,
  /// so this uses zsh's own pseudo-terminal, whose shell writes the candidates to a file.
  private static let zshCapture = #"""
    zmodload zsh/zpty
    await() {
      for try in {1..600}; do
        while zpty -r -t terminal ignored; do :; done
        [[ -e $1 ]] && return
        sleep 0.05
      done
      print "never came: $1"
      exit 1
    }
    zpty terminal zsh -f -i
    zpty -w terminal "cd ${(q)1}; fpath=(\$PWD \$fpath); autoload -Uz compinit; compinit -u -D"
    zpty -w terminal 'compadd() { local -a all; builtin compadd -A all "$@"; print -rl -- $all >> part; builtin compadd "$@" }'
    zpty -w terminal 'finish() { zle complete-word; mv part offered }; zle -N finish; bindkey "^T" finish; print > ready'
    await $1/ready
    zpty -w -n terminal "$2"$'\x14'
    await $1/offered
    print -r -- "$(<$1/offered)"
    """#

  @Test("zsh completes commands, subcommands and flags", needs("zsh"), arguments: lines)
  func zsh(line: String, expected: String) throws {
    try withScript(.zsh) { path in
      let folder = path + ".d"
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
      defer { try? FileManager.default.removeItem(atPath: folder) }
      try FileManager.default.copyItem(atPath: path, toPath: folder + "/_keelsonctl")
      let response = try shell("zsh", ["-f", "-c", Self.zshCapture, "capture", folder, line])
      #expect(response.code == 0)
      #expect(response.text.split(separator: "\n").contains { $0 == expected }, "\(response.text)")
    }
  }

  @Test(
    "bash completes commands, subcommands, flags and paths",
    arguments: lines + [("keelsonctl kube apply -f /etc/passw", "/etc/passwd")])
  func bash(line: String, expected: String) throws {
    try withScript(.bash) { path in
      let words = line.split(separator: " ").map(String.init)
      let script = """
        source \(path)
        COMP_WORDS=(\(words.joined(separator: " ")))
        COMP_CWORD=\(words.count - 1)
        COMP_LINE='\(line)'
        COMP_POINT=${#COMP_LINE}
        function=$(complete -p keelsonctl | sed 's/.*-F \\([^ ]*\\).*/\\1/')
        $function keelsonctl '\(words.last ?? "")' '\(words[words.count - 2])' 2>/dev/null
        printf '%s\\n' "${COMPREPLY[@]}"
        """
      let response = try shell("bash", ["-c", script])
      let replies = response.text.split(separator: "\n").map { $0.drop { $0 == " " } }
      #expect(replies.contains { $0.hasPrefix(expected) }, "\(response.text)")
    }
  }
}
