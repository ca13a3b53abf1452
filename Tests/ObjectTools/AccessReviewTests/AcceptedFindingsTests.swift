import KeelsonAccessReview
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@Suite("The baseline of accepted findings")
struct AcceptedFindingsTests {
  private func parse(_ text: ByteString) throws -> Value {
    try OrderedValue(yaml: Bytes(text.utf8), limits: DocumentLimits()).value
  }

  /// Returns the findings for a role with a wildcard rule for each resource.
  private func findings(_ resources: ByteString...) async throws -> Findings {
    let rules = resources.map { "'* \($0)'" as ByteString }.joined(separator: ", ")
    return try await ReviewCase(fields: parse("{grants: {ann: [\(rules)]}}")).access().findings()
  }

  @Test("lets only new findings fail, also those of the same role")
  func newFindings() async throws {
    var first = try await findings("configmaps", "services")
    let baseline = try first.acceptAll(replacing: nil)
    #expect(!first.reach(.low))

    var later = try await findings("configmaps", "endpoints")
    try later.accept(baseline, named: "accepted.yaml", nil)
    #expect(later.report.items.map { $0.string("message") } == ["allows * endpoints"])
    #expect(later.report.notes.last?.contains("that are gone: 1") == true)
  }

  @Test(
    "does not cover other rights behind the same words",
    arguments: [
      [
        "{grants: {'system:anonymous': [get namespaces]}}",
        "{grants: {'system:anonymous': [get namespaces, delete services]}}",
      ],
      ["{grants: {ann: [create pods/exec]}}", "{grants: {ann: [get nodes/proxy]}}"],
    ] as [[ByteString]])
  func otherRights(clusters: [ByteString]) async throws {
    var first = try await ReviewCase(fields: parse(clusters[0])).access().findings()
    var same = first
    let baseline = try first.acceptAll(replacing: nil)
    try same.accept(baseline, named: "accepted.yaml", nil)
    #expect(!same.reach(.low))

    var later = try await ReviewCase(fields: parse(clusters[1])).access().findings()
    try later.accept(baseline, named: "accepted.yaml", nil)
    #expect(later.reach(.high))
  }

  @Test(
    "never hides a binding that is a path by itself, and keeps passing if only others gain",
    arguments: TestSettings.seeds(12, long: 60))
  func randomBindings(seed: UInt64) async throws {
    var random = SplitMix64(seed: seed)
    let risky: [ByteString] = [
      "create pods/exec", "get nodes/proxy", "create pods", "impersonate users", "list secrets",
      "get configmaps",
    ]
    let places: [ByteString] = ["ann", "ann kube-system", "ann team-a", "ann team-z"]
    let grants = places.shuffled(using: &random).prefix(3).map { place in
      "'\(place)': [\(risky.randomElement(using: &random) ?? "")]" as ByteString
    }
    func findings(_ grants: [ByteString]) async throws -> Findings {
      try await ReviewCase(fields: parse("{grants: {\(grants.joined(separator: ", "))}}")).access()
        .findings()
    }
    func failsForAnn(_ grants: [ByteString], against baseline: Value) async throws -> Bool {
      var later = try await findings(grants)
      try later.accept(baseline, named: "accepted.yaml", nil)
      return later.report.items.contains { $0["subject"] == "User ann" }
    }

    let old = Array(grants.dropLast())
    var first = try await findings(old)
    let baseline = try first.acceptAll(replacing: nil)
    let replay = TestSettings.replay(seed: seed, filter: "AcceptedFindingsTests")
    #expect(
      try await !failsForAnn(old + ["bob: [create pods/exec]"], against: baseline), "\(replay)")
    if try await findings([grants[2]]).reach(.high) {
      #expect(try await failsForAnn(grants, against: baseline), "\(grants) \(replay)")
    }
  }

  @Test("keeps the reasons that still apply, and drops the other entries")
  func update() async throws {
    let holder: ByteString = "grants: ['User ann, by ClusterRoleBinding ann']"
    let kept: ByteString =
      "{check: wildcard, subject: ClusterRole ann, message: allows * configmaps, \(holder), reason: Its own.}"
    let earlier = try parse("{accepted: [\(kept), {check: public, subject: gone, reason: Old.}]}")
    let added: ByteString =
      "{check: wildcard, subject: ClusterRole ann, message: allows * services, \(holder)}"

    var present = try await findings("configmaps", "services")
    #expect(try present.acceptAll(replacing: earlier) == parse("{accepted: [\(kept), \(added)]}"))
  }
}
