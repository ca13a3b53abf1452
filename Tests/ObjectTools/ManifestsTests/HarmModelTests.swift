import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonRequests
import KeelsonSerialization
import KeelsonTestSupport
import Testing

@testable import KeelsonManifests
@testable import KeelsonStoredObjects

/// A user who applies a release with slips, beside controllers and another team.
///
/// Damage is judged only from the objects before and after a command. Its names are plain strings, so
/// that nothing here depends on the product's list.
private struct World {
  enum Workflow: CaseIterable {
    case set, folder, selector, partial
  }

  private struct Release {
    var maps: Set<Int> = [0, 1, 2]
    var claims: Set<Int> = [0, 1]
    var fields: [ByteString] = ["price", "code"]
    var password = 0
    var replicas: Int? = 2
    var image = 0
  }

  static let damages: [ByteString] = [
    "change-secrets", "delete-volumes", "drop-fields", "force-conflicts", "prune-most",
  ]

  private let target = Target(allowed: [])
  private let workflow: Workflow
  private var random: SplitMix64
  private var release = Release()
  private var step = 0
  /// Whether each request allows everything, behind the back of the user.
  private let isReckless: Bool
  private(set) var violations: [(damage: ByteString, story: ByteString)] = []
  private(set) var refusals: Set<ByteString> = []
  private(set) var successes = 0

  /// An autoscaler chooses at least so many replicas, and a manifest fewer.
  private static let autoscaledMin: Int64 = 10

  init(seed: UInt64, isReckless: Bool) {
    random = SplitMix64(seed: seed)
    workflow = Workflow.allCases[Int(seed % 4)]
    self.isReckless = isReckless
  }

  private mutating func chance(_ percent: Int) -> Bool { random.next(below: 100) < percent }

  mutating func run(steps: Int) async throws {
    for _ in 0..<steps {
      step += 1
      try await command()
      try await runControllers()
    }
  }

  // MARK: The user

  private mutating func nextInput() -> ByteString {
    switch random.next(below: 7) {
    case 0: release.maps.formSymmetricDifference([random.next(below: 4)])
    case 1: release.claims.formSymmetricDifference([random.next(below: 2)])
    case 2: release.fields = [["price"], ["code"], ["price", "code"]][random.next(below: 3)]
    case 3: release.password = step
    case 4: release.replicas = chance(30) ? nil : 1 + random.next(below: 5)
    default: release.image = step
    }

    let parts =
      release.maps.sorted().map { manifest("ConfigMap", "map-\($0)") }
      + release.claims.sorted().map { Harmful.claim("data-\($0)") } + [
        Harmful.orders(release.fields), Harmful.password("p\(release.password)"),
        Harmful.web(replicas: release.replicas, image: "i\(release.image)"), Harmful.signingKey,
      ]
    if chance(12) { return parts.shuffled(using: &random).prefix(2).joined() }
    return parts.joined()
      + (chance(8) ? manifest("Service", "s", "spec: {ports: [{port: 0}]}") : "")
  }

  private mutating func command() async throws {
    let input = nextInput()
    let allowed = Self.damages.filter { _ in chance(35) }
    let sent = (isReckless ? Self.damages : allowed).joined(separator: ",")
    var query: ByteString =
      switch workflow {
      case .set, .folder: "applySet=shop&prune=true"
      case .selector: "prune=true&labelSelector=app%3Dshop"
      case .partial: "prune=true&labelSelector=app%3Dshop&atomic=false"
      }
    if let version = try await target.versions().randomElement(using: &random), chance(20) {
      query = chance(15) ? "applySet=shop&delete=true" : "applySet=shop&rollbackTo=\(version)"
    }

    var request = try AtomicRequest(
      QueryParameters(query + "&allow=" + (sent.isEmpty ? "none" : sent)).all)
    let hasInput = request.hasBody
    if workflow == .folder, hasInput {
      request.operation = .sync(prunes: true, due: nil)
    }

    let before = objects()
    let result = try await target.apply(input, request)
    let after = objects()
    let story: ByteString = "step \(step), \(query), allowing \(allowed.joined(separator: ","))"
    for damage in Self.damage(from: before, to: after, hasInput: hasInput)
    where !allowed.contains(damage) {
      violations.append((damage, story))
    }
    if !result.errors.isEmpty, workflow != .partial, before != after {
      violations.append(("a part was written", story))
    }

    let messages = (result.errors + result.leftOut).map(\.message).joined()
    let refused = Self.damages.filter { messages.contains("give --\($0) ") }
    for damage in refused where allowed.contains(damage) {
      violations.append(("\(damage) was refused", story))
    }
    refusals.formUnion(refused)
    successes += result.errors.isEmpty ? 1 : 0
  }

  // MARK: The cluster

  private mutating func runControllers() async throws {
    let all = objects()
    for (path, claim) in all.sorted(by: { $0.key < $1.key })
    where claim["kind"] == "PersistentVolumeClaim" {
      let volume = Self.volume(of: claim, in: all)
      if !Self.isAlive(claim) {
        target.set("/registry/" + path, nil)
        if let volume, Self.isErasable(volume) {
          target.set("/registry/persistentvolumes/" + volume.string("metadata", "name"), nil)
        }
      } else if volume == nil, chance(70) {
        let name = claim.string("metadata", "name")
        try await target.provision(
          "\(name)-\(step)", for: name, policy: chance(70) ? "Delete" : "Retain")
      }
    }

    if all["deployments/default/web"] != nil, chance(40) {
      try await target.autoscale(to: Int(Self.autoscaledMin) + step)
    }
    if all["secrets/default/signing"] != nil, chance(30) {
      try await target.edit("secrets/signing", "{data: {key: a2V5}}", by: "key-controller")
    }
    if Self.isAlive(all[Self.crdPath]), chance(30),
      let field = Self.fields(in: all).randomElement(using: &random)
    {
      target.addOrder("theirs", with: field)
    }
    // The cleanup of a deleted CRD ends at once, since no CRD with objects is pruned.
    if all[Self.crdPath] != nil, !Self.isAlive(all[Self.crdPath]) {
      target.set("/registry/" + Self.crdPath, nil)
    }
  }

  // MARK: The oracle

  private typealias Objects = [ByteString: Value]

  private static let crdPath: ByteString =
    "apiextensions.k8s.io/customresourcedefinitions/orders.example.test"

  private func objects() -> Objects {
    var objects: Objects = [:]
    for key in target.store.keys where key.hasPrefix("/registry/") {
      objects[ByteString(key.dropFirst("/registry/".count))] = try? target.store.object(key)
    }
    return objects
  }

  private static func isAlive(_ object: Value?) -> Bool {
    object != nil && object?[path: "metadata", "deletionTimestamp"] == nil
  }

  private static func isErasable(_ volume: Value) -> Bool {
    volume.string("spec", "persistentVolumeReclaimPolicy") == "Delete"
  }

  private static func volume(of claim: Value, in objects: Objects) -> Value? {
    objects.values.first { $0[path: "spec", "claimRef", "uid"] == claim[path: "metadata", "uid"] }
  }

  /// Searches the stored form, which may have the schema in one of two places.
  private static func fields(in objects: Objects) -> [ByteString] {
    let spec = ByteString(decoding: objects[crdPath]?["spec"]?.json ?? [])
    return ["price", "code"].filter { spec.contains("\"\($0)\"") }
  }

  private static func damage(from before: Objects, to after: Objects, hasInput: Bool)
    -> [ByteString]
  {
    func change(_ path: ByteString, _ field: ByteString...) -> Value? {
      guard let old = before[path]?.value(at: field), let new = after[path] else { return nil }
      return new.value(at: field) == old ? nil : old
    }
    let applied = before.filter { isAlive($1) && $1[path: "metadata", "labels", "app"] == "shop" }
    let deleted = applied.filter { !isAlive(after[$0.key]) }.values
    let order = before["example.test/orders/default/theirs"]
    let replicas = change("deployments/default/web", "spec", "replicas")?.integerValue ?? 0

    let checks: [(ByteString, Bool)] = [
      ("delete-volumes", deleted.contains { volume(of: $0, in: before).map(isErasable) == true }),
      (
        "drop-fields",
        fields(in: before).contains { order?[$0] != nil && !fields(in: after).contains($0) }
      ),
      ("change-secrets", change("secrets/default/db", "data", "password") != nil),
      ("force-conflicts", replicas >= autoscaledMin),
      ("an erased key", change("secrets/default/signing", "data", "key") != nil),
      ("prune-most", hasInput && 2 * deleted.count > applied.count),
    ]
    return checks.filter(\.1).map(\.0)
  }
}

@Suite("Harms in seeded histories")
struct HarmModelTests {
  private static let steps = 25

  @Test("no command causes a harm that it was not allowed, or refuses one that it was")
  func model() async throws {
    let seeds = TestSettings.seeds(12, long: 80)
    var refusals: Set<ByteString> = []
    var successes = 0
    for seed in seeds {
      var world = World(seed: seed, isReckless: false)
      try await world.run(steps: Self.steps)
      let replay = TestSettings.replay(seed: seed, filter: "HarmModelTests")
      #expect(world.violations.map { "\($0.damage) in \($0.story)" } == [], "\(replay)")
      refusals.formUnion(world.refusals)
      successes += world.successes
    }

    guard TestSettings.seed == nil else { return }
    #expect(refusals.sorted() == World.damages)
    #expect(4 * successes > seeds.count * Self.steps)
  }

  @Test("the oracle finds each harm if nothing is refused")
  func oracle() async throws {
    var found: Set<ByteString> = []
    for seed: UInt64 in 1...6 {
      var world = World(seed: seed, isReckless: true)
      try await world.run(steps: Self.steps)
      found.formUnion(world.violations.map(\.damage))
    }
    #expect(found.sorted() == World.damages)
  }
}
