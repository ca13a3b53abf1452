import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonBackupTasks

@Suite("The members of a restored cluster")
struct RestoredMembershipTests {
  /// Each letter is a member, and `a` is the one that is restored.
  struct Case: Sendable {
    var flags: String
    var recorded: String?
    var recordedFlags: String?
    var backup: String?
    /// The members whose IDs the backup has.
    var known = ""
    /// Nil for a refusal.
    var chosen: String?
  }

  static let cases: [Case] = [
    Case(flags: "abc", backup: "abc", chosen: "abc"),
    Case(flags: "abc", chosen: "abc"),
    Case(flags: "abc", backup: "xyz", chosen: "abc"),
    Case(flags: "abc", backup: "ade"),
    Case(flags: "a", known: "abc"),
    Case(flags: "a", known: "xyz", chosen: "a"),
    Case(flags: "a", backup: "a", known: "abc", chosen: "a"),
    Case(flags: "a", backup: "abc"),
    Case(flags: "a", recorded: "abc", backup: "abc", chosen: "abc"),
    Case(flags: "abc", recorded: "ade", chosen: "ade"),
    Case(flags: "abc", recorded: "ade", backup: "xyz", chosen: "ade"),
    Case(flags: "abc", recorded: "ade", backup: "abc"),
    Case(flags: "abc", recorded: "abc", backup: "abd"),
    Case(flags: "abc", recorded: "bcd", backup: "bcd"),
    Case(flags: "abc", recorded: "a", backup: "a"),
    Case(flags: "abc", recorded: "xyz", recordedFlags: "xyz", backup: "xyz", chosen: "abc"),
    Case(flags: "ade", recorded: "ade", recordedFlags: "abc", backup: "ade", chosen: "ade"),
    Case(flags: "abx", recorded: "abc", recordedFlags: "abc", backup: "abc"),
  ]

  private func list(_ letters: String) -> VoterList {
    VoterList(letters.map { InitialMember(name: "\($0)", peerURLs: ["http://\($0):1"]) })
  }

  @Test("are chosen only if flags, record and backup leave no doubt", arguments: cases)
  func choice(_ given: Case) {
    let record = given.recorded.map {
      RecordedVoters(voters: list($0), flags: list(given.recordedFlags ?? given.flags))
    }
    let membership = RestoredMembership(
      peerURLs: ["http://a:1"], flags: list(given.flags), record: record)
    let ids = list(given.known).initialIDs(token: membership.token)
    let chosen = try? membership.choose(.init(voters: given.backup.map(list), ids: ids))
    #expect(chosen == given.chosen.map(list))
  }

  @Test("are read from a bootstrap record of format 2, unless it is torn")
  func recordFormat() {
    let text = """
      keelson-bootstrap 2 2b
      voters a=http://a:1,d=http://d:1
      flags a=http://a:1
      checksum 10b1b497

      """
    let expected = RecordedVoters(voters: list("ad"), flags: list("a"))
    #expect(expected.encoded(for: ClusterID(rawValue: 0x2b)) == Bytes(text.utf8))
    #expect(RecordedVoters(Bytes((text + "the end of a longer record").utf8)) == expected)
    #expect(RecordedVoters(Bytes(text.replacing("d:1", with: "e:1").utf8)) == nil)
    #expect(RecordedVoters(Bytes("keelson-bootstrap 1 2b\n".utf8)) == nil)
  }

  @Test("come from the environment only for the member's own directory")
  func ownDirectory() {
    let variables = ["KEELSON_DATA_DIR": "/missing/data", "ETCD_WAL_DIR": "/log"]
    #expect(MemberEnvironment(of: "/missing//data/", variables)?.logDirectory == "/log")
    #expect(MemberEnvironment(of: "/missing/copy", variables) == nil)
  }
}
