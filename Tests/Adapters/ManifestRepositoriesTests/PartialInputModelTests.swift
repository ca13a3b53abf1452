import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

/// Only the whole repository has all its folders built, so it is the oracle for a single file.
@Suite("A file has the same verdict alone as in its repository")
struct PartialInputModelTests {
  private struct Layout {
    let sample = Sample()
    /// The manifests that the folders have.
    private(set) var files: [String] = []

    private var random: SplitMix64
    private let usesFlux: Bool
    private let names = ["a", "b", "c", "d", "e"]

    init(seed: UInt64) {
      random = SplitMix64(seed: seed)
      usesFlux = Int.random(in: 0..<3, using: &random) > 0
      for name in names {
        addFolder(name)
      }
      for cluster in ["one", "two"].prefix(Int.random(in: 1...2, using: &random)) {
        addCluster(cluster)
      }
    }

    private mutating func pick(_ choices: String...) -> String {
      choices.randomElement(using: &random) ?? ""
    }

    /// Returns an object that sets a rule, needs something, or has a mistake in some clusters.
    private mutating func anyObject(_ name: String) -> String {
      let other = names.randomElement(using: &random) ?? ""
      let home = pick("default", "shop")
      return pick(
        pod(name, in: home), pod(name, in: home, "hostPID: true"),
        pod(name, in: home, "dnsPolicy: '${POLICY}'"),
        pod(name, in: home, "subdomain: a"), order(name, in: home, "size: big"),
        release(name, "dependsOn: [{name: \(other)0}]"),
        release(name), namespace("shop", level: "baseline"), limitRange(in: "shop"),
        policy("!has(object.spec.subdomain)"),
        orders(schema: "properties: {size: {type: integer}}"),
        configMap("settings", in: "flux-system", "POLICY: Nope"),
        configMap("settings", in: "flux-system", "POLICY: Default"))
    }

    private mutating func addFolder(_ name: String) {
      let own = (0..<2).map { "\(name)\($0).yaml" }
      for file in own {
        sample.write(["apps/\(name)/\(file)": anyObject(String(file.prefix(2)))])
        files.append("apps/\(name)/\(file)")
      }
      if Bool.random(using: &random) {
        sample.write(["apps/\(name)/kustomization.yaml": "resources: \(own)"])
      }
    }

    private mutating func addCluster(_ cluster: String) {
      var syncs = ""
      for name in names.shuffled(using: &random).dropLast(Int.random(in: 0...1, using: &random)) {
        let settings = pick(
          "", variables(from: "ConfigMap", "settings"), "postBuild: {substitute: {A: a}}",
          "ofTheFuture: true")
        syncs += usesFlux ? flux(name, "apps/\(name)", settings) : application(name, "apps/\(name)")
      }
      if Bool.random(using: &random) {
        sample.write(["syncs/\(cluster)/all.yaml": syncs])
        syncs =
          usesFlux ? flux("apps", "syncs/\(cluster)") : application("apps", "syncs/\(cluster)")
      }
      let bootstrap = usesFlux ? pick("", flux("flux-system", "clusters/\(cluster)")) : ""
      sample.write(["clusters/\(cluster)/all.yaml": syncs + bootstrap])
    }
  }

  @Test("in random repositories", arguments: TestSettings.seeds(40, long: 60))
  func sameVerdict(seed: UInt64) async throws {
    let layout = Layout(seed: seed)
    // kustomize would refuse some of the duplicates, and that hides all else.
    layout.sample.engine = .standIn
    let whole = try await layout.sample.check(layout.files + ["clusters"], .onlyApplied)

    for file in layout.files {
      func verdict(_ outcome: Sample.Outcome) -> [Int] {
        // A missing object is reported once, at the first reference of the input.
        let errors = outcome.findings.errors.filter { !$0.message.contains("the repository gives") }
        return [
          errors.count { Sample.Outcome.file($0) == file },
          outcome.findings.valid.count { String($0.file) == file },
        ]
      }
      let alone = try await layout.sample.check([file], .onlyApplied)
      let replay = TestSettings.replay(seed: seed, filter: "PartialInputModelTests")
      #expect(verdict(alone) == verdict(whole), "\(file)\n\(alone.text)\n\(whole.text)\n\(replay)")
    }
  }
}
