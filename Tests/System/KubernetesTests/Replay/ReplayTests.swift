import Foundation
import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import Testing

import KeelsonDocuments

/// Replays recorded kube-apiserver requests against a member.
///
/// `KEELSON_TEST_DATA=FOLDER make check FILTER=ReplayTests` replays recordings that are not part of the project.
@Suite("A member responds as kube-apiserver does", .serialized)
struct ReplayTests {
  /// Starts a member whose controllers leave their writes to the recording.
  private static func member(_ features: KubernetesCluster.Features = .defaults) async throws -> (
    KubernetesCluster, ReplayedMember
  ) {
    let folder = try TemporaryDirectory()
    defer { withExtendedLifetime(folder) {} }
    let users = folder.path + "/users.csv"
    try Data(ReplayedMember.users.utf8).write(to: URL(filePath: users))
    // The recordings fix every revision and all of discovery, which job objects and the jump of a
    // restore would change.
    let cluster = try await KubernetesCluster(
      features,
      flags: [
        "--kube-controllers=clusterrole-aggregation", "--token-auth-file", users,
        "--job-objects=false",
        "--runtime-config=" + Recordings.newResources.map { "\($0)=false" }.joined(separator: ","),
      ],
      restoreFlags: ["--bump-revision=0", "--mark-compacted=false"])
    let member = try await ReplayedMember(cluster)
    // Otherwise the first token would use an extra revision.
    #expect(try await cluster.control("keelsonctl", ["kube", "rotate-token-key"]).code == 0)
    try await member.waitForAggregatedRoles()
    try await member.waitForAPIServices()
    return (cluster, member)
  }

  private static func replay(
    _ exchanges: [RecordedExchange], with features: KubernetesCluster.Features = .defaults,
    unseen: [Int64: [Value]] = [:]
  ) async throws -> (held: Int, unused: Set<KnownDifference.Place>) {
    let (cluster, member) = try await member(features)
    defer { cluster.kill(member: 0) }
    var replay = SessionReplay(member)
    var judge = DifferenceJudge(\.inSessions)
    var held = 0
    try await replay.replay(exchanges, unseen: unseen) { exchange, differences in
      let unknown = judge.unknown(
        differences, in: [String(exchange.title), "\(exchange.method) \(exchange.target)"])
      if unknown.isEmpty { held += 1 }
      #expect(
        unknown.isEmpty,
        "\(exchange.title): \(exchange.method) \(exchange.target): \(unknown.prefix(5))")
    }
    return (held, judge.unused)
  }

  /// A member produced these responses itself, so they detect regressions where no recordings are available.
  @Test("to requests of every sort")
  func samples() async throws {
    let file = Programs.packageRoot + "/Tests/System/KubernetesTests/Exchanges/market.jsonl"
    let exchanges = RecordedExchange.all(in: try Recordings.lines(at: ByteString(file)))
    #expect(exchanges.count > 30)
    #expect(try await Self.replay(exchanges).held == exchanges.count)
  }

  private static let needsRecordings = Comment(rawValue: TestSettings.dataReason)

  @Test(
    "to all requests of the recorded sessions", .long,
    .enabled(if: Recordings.folder != nil, needsRecordings))
  func sessions() async throws { try await sessions(with: .defaults) }

  @Test(
    "to the recorded sessions with every feature on", .release,
    .enabled(if: Recordings.folder != nil, needsRecordings))
  func sessionsWithEveryFeature() async throws { try await sessions(with: .all) }

  private func sessions(with features: KubernetesCluster.Features) async throws {
    let exchanges = try RecordedExchange.all()
    let (held, unused) = try await Self.replay(
      exchanges, with: features, unseen: try RecordedSessions.unseen())
    #expect(held == exchanges.count)
    #expect(unused.isEmpty, "these differences are no more")
  }

  @Test(
    "to recorded changes of objects", .long, .enabled(if: Recordings.folder != nil, needsRecordings)
  )
  func updates() async throws { try await updates(with: .defaults) }

  @Test(
    "to the recorded changes with every feature on", .release,
    .enabled(if: Recordings.folder != nil, needsRecordings))
  func updatesWithEveryFeature() async throws { try await updates(with: .all) }

  private func updates(with features: KubernetesCluster.Features) async throws {
    let (cluster, member) = try await Self.member(features)
    defer { cluster.kill(member: 0) }
    try await UpdateReplay.prepare(member)
    var judge = DifferenceJudge(\.inUpdates)
    let recordings = try Recordings.lines("updates.jsonl").map(\.value)
    #expect(!recordings.isEmpty)
    for recording in recordings {
      let title = recording.string("name")
      let found = try await UpdateReplay(member: member).differences(recording)
      let unknown = judge.unknown(found, in: [String(title)])
      #expect(unknown.isEmpty, "\(title): \(unknown)")
    }
    #expect(judge.unused.isEmpty, "these differences are no more")
  }

  @Test("except for the differences that these requests show")
  func examples() async throws {
    let (cluster, member) = try await Self.member()
    defer { cluster.kill(member: 0) }
    for difference in KnownDifference.deliberate {
      for example in difference.examples {
        let body = example.body.replacing("PORT", with: "\(member.port)")
        let response = try await member.call(
          example.method, example.path, headers: ["Content-Type": "application/json"],
          body: Bytes(body.utf8), as: example.user
        ).wait(seconds: 30)
        let text = String(decoding: response.body, as: UTF8.self)
        #expect(text.contains(example.ours), "\(difference.what): \(text)")
        #expect(!text.contains(example.theirs), "\(difference.what): \(text)")
      }
    }
  }

  @Test("except for exactly the documented differences, with the documented reasons")
  func documents() throws {
    let page = try String(
      contentsOfFile: Programs.packageRoot + "/docs/reference/differences-from-kube-apiserver.md",
      encoding: .utf8)
    let table = try #require(page.firstRange(of: "| difference | reason |\n| --- | --- |\n"))
    let rows = page[table.upperBound...].split(separator: "\n", omittingEmptySubsequences: false)
      .prefix { $0.hasPrefix("|") }
    let known = KnownDifference.deliberate.map { "| \($0.what) | \($0.reason) |" }
    #expect(Set(rows.map(String.init)) == Set(known))
    for difference in KnownDifference.deliberate {
      if let test = difference.test {
        let path = "\(Programs.packageRoot)/Tests/\(test.file)"
        #expect(try String(contentsOfFile: path, encoding: .utf8).contains(test.name))
        continue
      }
      let isHeld =
        !difference.inSessions.isEmpty || !difference.inUpdates.isEmpty
        || !difference.examples.isEmpty
      #expect(isHeld, "nothing shows that \(difference.what)")
    }
  }
}
