import KeelsonClient
import KeelsonCommandRuntime
import KeelsonDocuments
import KeelsonEncryption
import KeelsonPrimitives
import Testing

@testable import KeelsonDiagnosis

@Suite("The diagnosis of a cluster")
struct DiagnosisTests {
  private struct Unconnected: ClusterConnector {
    let endpoints: [String] = []

    func client(of endpoints: [String]?, observer: (any ClientObserver)?) throws(Failure)
      -> StoreClient
    { throw Failure(.badConnection, "no route") }

    func probe(of endpoint: String) throws(Failure) -> StoreClient {
      try client(of: nil, observer: nil)
    }
  }

  /// Returns the status of the leader a and the follower b, from their reports.
  private func status(_ leader: String, _ follower: String?) throws -> ClusterStatus {
    let second = follower.map { ", report: \($0)" } ?? ""
    return ClusterStatus(
      try yaml(
        """
        leader: x
        upgrade: {summary: none}
        members: [{id: x, name: a, report: \(leader)}, {id: z, name: b\(second)}]
        """))
  }

  @Test(
    "is healthy only if everything was checked",
    arguments: [
      ("{}", "{}", .healthy), ("{}", nil, .warning),
      ("{}", "{problems: [{level: warning}]}", .warning),
      ("{}", "{problems: [{level: error}]}", .error),
      ("{hasBackupTarget: true, backups: {listed: true}}", "{hasBackupTarget: true}", .healthy),
      ("{hasBackupTarget: true, backups: {listed: false}}", "{hasBackupTarget: true}", .warning),
      ("{hasBackupTarget: true, backups: {listed: true}}", "{}", .warning),
      ("{}", "{hasBackupTarget: true}", .error),
    ] as [(String, String?, ClusterStatus.Health)])
  func health(leader: String, follower: String?, expected: ClusterStatus.Health) throws {
    #expect(try status(leader, follower).health == expected)
  }

  @Test("lists a problem once with all who report it, and the errors first")
  func problems() throws {
    let slow = "{level: warning, title: slow}"
    let found = try status(
      "{problems: [\(slow)]}", "{problems: [\(slow), {level: error, title: full, advice: Act.}]}")
    let text = StatusText(found, palette: Palette(isTerminal: false, environment: [:])).text
    let ending = """
      Error: full (reported by b)
        Act.
      Warning: slow (reported by a, b)
      The cluster has 2 problems.

      """
    #expect(String(text).hasSuffix(ending), "\(text)")
  }

  private func reports(_ pages: String...) -> [ClusterInspection.Report] {
    pages.enumerated().map { index, page in
      let lines = page.split(separator: ",").map { "keelson_\($0)\n" }
      return ("m\(index)", MetricsPage(Bytes(lines.joined().utf8)))
    }
  }

  private func inspection(expectsBackups: Bool = false) -> ClusterInspection {
    var inspection = ClusterInspection(
      Unconnected(), keys: .none, voterCount: 2, metricsURLs: nil, expectsBackups: expectsBackups)
    inspection.revision = Revision(9)
    return inspection
  }

  @Test("`cluster check` wants the Kubernetes API on all voters or on none")
  func kubernetes() {
    let open = "kube_ca_revision 3"
    let closed = "kube_ca_revision -1"
    let broken = open + #",problem{name="kms_down"} 1"#
    let outcomes = [(open, open), (closed, closed), (open, closed), (open, broken)].map {
      ClusterInspection.checkKubernetes(reports($0, $1)).outcome
    }
    #expect(outcomes == [.ok, .skipped, .failed, .failed])
  }

  @Test("`cluster check` wants backups that have reached the store's revision")
  func backups() {
    let on = "archive_enabled 1"
    let leader = on + ",archive_active 1,archive_restorable_revision "
    let outcomes = [(leader + "9", on), (leader + "8", on), (leader + "9", ""), ("", "")].map {
      inspection().checkBackups(reports($0, $1)).outcome
    }
    #expect(outcomes == [.ok, .failed, .failed, .skipped])
    #expect(inspection(expectsBackups: true).checkBackups(reports("", "")).outcome == .failed)
  }

  @Test("`cluster check` fails for a disk that hangs, and not for one that is slow")
  func disks() {
    let slow = #"problem{name="disk_slow"} 1,disk_stalled "#
    #expect(ClusterInspection.quorumFault(in: reports("", slow + "0")) == nil)
    let fault = ClusterInspection.quorumFault(in: reports("", slow + "1"))
    #expect(fault?.hasPrefix("the disk of m1 hangs") == true)
  }

  @Test("takes a voter's failed proof of progress as a fault, before the voter reports any")
  func standings() throws {
    let stalled = try status("{}", "{problems: [{name: disk_slow}]}, standing: stalled")
    #expect(stalled.health == .error)
    #expect(stalled.problems.map(\.members) == [["b"]])
    #expect(stalled.quorumFault?.hasPrefix("the disk of b") == true)

    #expect(try status("{}", "{}, standing: behind").quorumFault?.hasPrefix("b is still") == true)
    #expect(try status("{}", "{}, standing: behind, learner: true").quorumFault == nil)
    #expect(try status("{}", "{}, standing: serving").quorumFault == nil)
  }

  @Test("`cluster check` fails without a connection")
  func unreachable() async throws {
    var inspection = inspection()
    let findings = try await inspection.findings(within: .zero)
    #expect(findings?.map(\.line) == ["FAILED voters: no route\n"])
  }
}
