import Foundation
import KeelsonTestPeers
import KeelsonTestSupport
import Testing

/// Runs etcdctl and keelsonctl with the same arguments, each against its own etcd, because user commands change the
/// state that the next one sees. Changes with `-w table` are omitted: etcdctl makes the change and then reports that it
/// cannot print it.
@Suite(
  "keelsonctl compared with etcdctl, with users",
  .enabled(if: RealEtcd.isInstalled, "\(RealEtcd.missingReason)"), .serialized)
struct AuthInteropTests {
  static let script: [(words: [String], input: String)] =
    [
      "auth status", "auth status -w json", "auth status -w fields", "auth status -w table",
      "auth enable", "auth disable", "auth enable x", "auth disable x",
      "user add root:r", "user add root:r", "user add :p", "user add", "user add a b",
      "user add u:p -w json", "user add f:p -w fields", "user add t:p",
      "user add nop --no-password", "user add q --new-user-password z",
      "user add piped --interactive=false <x", "role add rw", "role add rw", "role add",
      "role add j -w json", "role add f -w fields", "role add t", "role add all",
      "role grant-permission rw readwrite /a/ --prefix", "role grant-permission rw read k m",
      "role grant-permission rw write x -w json", "role grant-permission rw write y -w fields",
      "role grant-permission rw read o --from-key", "role grant-permission all readwrite  --prefix",
      "role grant-permission nope read a", "role grant-permission rw blah a",
      "role grant-permission rw read", "role grant-permission rw read a b --prefix",
      "role grant-permission rw read a b --from-key",
      "role grant-permission rw read a --prefix --from-key",
      "role get rw", "role get rw -w json", "role get rw -w fields", "role get rw -w table",
      "role get all", "role get nope", "role get", "role list", "role list -w json",
      "role list -w fields", "role list x", "user list", "user list -w json",
      "user list -w fields", "user list x", "user grant-role u rw", "user grant-role u all -w json",
      "user grant-role u nope", "user grant-role u", "user get u", "user get u -w json",
      "user get u -w fields", "user get u --detail", "user get nobody", "user get",
      "role revoke-permission rw x", "role revoke-permission rw k m",
      "role revoke-permission rw o --from-key", "role revoke-permission rw /a/ --prefix -w json",
      "role revoke-permission rw x", "role revoke-permission rw",
      "user revoke-role u all", "user revoke-role u all", "user revoke-role u",
      "user passwd u --interactive=false <p2", "user passwd", "user delete t", "user delete t",
      "user delete", "role delete t", "role delete t", "role delete",
      "auth enable", "get a", "--user u:p get a", "--user u:p2 get a", "--user u: get a",
      "--user nobody:x get a", "--user root:r put a 1", "--user root --password r get a",
      "--user u:p2 watch a", "--user root:r auth status", "--user root:r user list",
      "--user root:r auth disable", "auth status", "--user root:r get a",
    ].map { line in
      let sides = line.split(separator: "<", maxSplits: 1).map(String.init)
      let words = sides[0].split(separator: " ", omittingEmptySubsequences: false).map(String.init)
      return (sides.count > 1 ? words.dropLast() : words, sides.count > 1 ? sides[1] + "\n" : "")
    }

  @Test("every command about users and roles prints the same, with the same status", .release)
  func sameOutput() throws {
    let (theirs, ours) = (try RealEtcd(), try RealEtcd())
    for (words, input) in Self.script {
      let expected = Self.masked(
        InteropTests.etcdctl(words, theirs, input: Array(input.utf8)), theirs)
      let got = Self.masked(
        InteropTests.keelsonctl(words, ours, input: Array(input.utf8)), ours)
      #expect(got == expected, "\(words.joined(separator: " "))")
    }
  }

  /// Masks the servers' IDs, and the usage that etcdctl prints after some errors.
  private static func masked(
    _ outcome: Tool.Outcome, _ etcd: RealEtcd
  ) -> Tool.Outcome {
    var outcome = InteropTests.masked(outcome)
    for pattern in [#""(cluster_id|member_id)":\d+"#, #""(ClusterID|MemberID)" : \d+"#] {
      outcome.output = outcome.output.replacingOccurrences(
        of: pattern, with: "ID", options: .regularExpression)
    }
    outcome.output = outcome.output.replacingOccurrences(
      of: #""raft_term":\d+"#, with: "TERM", options: .regularExpression)
    return outcome
  }
}
