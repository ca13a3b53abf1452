import Testing

@testable import keelsonctl

@Suite("The hint after an error")
struct RemedyTests {
  private static func hint(_ message: String, _ line: String) -> String? {
    Remedy.hint(for: message, about: line.split(separator: " ").map(String.init))
  }

  @Test(
    "says what to do",
    arguments: [
      ("unknown flag: --prun", "kube apply", "Did you mean --prune?"),
      ("cannot read a/ca.crt: No such file or directory", "pki client ann", "Give --dir"),
      ("cannot connect to 127.0.0.1:2379: connection refused", "get a", "etcd.sock"),
      ("unknown flag: --target", "backup list", "Did you mean --backup-target?"),
      ("unknown flag: --nosuch", "put a b", "Hint: 'keelsonctl put --help' lists the flags."),
      ("get command needs one argument as key", "get", "'keelsonctl get --help'"),
      (".: no file in the folder ends in .yaml", "kube apply -f .", "add -R"),
      ("configmaps \"price\" not found", "kube get", "Without a name, 'get'"),
      ("configmaps \"price\" not found", "kube history", "Without a name, 'history'"),
      (
        "unknown flag: --force", "member rm 1 --force", "There is no command 'keelsonctl member rm'"
      ),
      ("failed to revoke lease (etcdserver: requested lease not found)", "lease", "lease list"),
      ("etcdserver: can only promote a learner member", "member promote", "votes already"),
      (
        "etcdserver: can only promote a learner member which is in sync with leader",
        "member promote", "Start the learner"
      ),
    ])
  func advice(message: String, line: String, words: String) {
    #expect(Self.hint(message, line)?.contains(words) == true)
  }

  @Test(
    "does not lead a command that deletes to more data, or to the newest revision",
    arguments: [
      ("etcdserver: key is not provided", "del", "--prefix"),
      ("etcdserver: mvcc: required revision is a future revision", "compaction 99", "current"),
      (".: no file in the folder ends in .yaml", "kube delete -f .", "-R"),
    ])
  func deletions(message: String, line: String, dangerous: String) throws {
    let hint = try #require(Self.hint(message, line))
    #expect(!hint.contains(dangerous))
  }

  @Test("is left out if the message has its own advice")
  func noAdvice() {
    #expect(Self.hint("--prune needs --selector or --applyset", "kube apply") == nil)
  }
}
