import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives
import KeelsonSerialization
import KeelsonTestSupport
import Synchronization
import Testing

@testable import KeelsonManifests

/// Clients that change one apply set at the same time, die, and meet failing Jobs.
///
/// It judges only what an observer of the objects sees, and knows nothing of runs and versions.
private struct HookWorld {
  struct Client {
    var text: ByteString = ""
    var query: ByteString
    /// The release that an apply asks for.
    var release: ByteString?
    var progress: HookProgress?
  }

  struct Job {
    let name: ByteString
    let release: ByteString
    let uid: ByteString
    let startSeconds: Int64
    var hasSucceeded = false
  }

  private static let timeout: Int64 = 60
  private static let jobNames: [ByteString] = ["first", "second", "after"]

  private let target = Target()
  private var random: SplitMix64
  private var clients: [Client] = []
  /// The Jobs that were created since the set's object has last changed, in order.
  private var jobs: [Job] = []
  private var seenUIDs: Set<ByteString> = []
  private var release: ByteString?
  private(set) var steps: [ByteString] = []
  private(set) var counts: [ByteString: Int] = [:]

  init(seed: UInt64) { random = SplitMix64(seed: seed) }

  private static func input(_ release: ByteString) -> ByteString {
    let pre: ByteString = "pre-install,pre-upgrade,pre-rollback,pre-delete"
    let post: ByteString = "post-install,post-upgrade,post-rollback,post-delete"
    let policy: ByteString = "helm.sh/hook-delete-policy: 'before-hook-creation,hook-succeeded'"
    return hookJob("after", post, image: release)
      + hookJob("second", pre, image: release, policy + ", helm.sh/hook-weight: '1'")
      + hookJob("first", pre, image: release)
      + manifest(
        "ServiceAccount",
        "admin, annotations: {helm.sh/hook: '\(pre),\(post)', helm.sh/hook-weight: '-1', \(policy)}"
      )
      + manifest("ConfigMap", "settings", "data: {k: \(release)}")
  }

  private mutating func draw(_ count: Int) -> Int { Int(random.next() % UInt64(count)) }

  private mutating func note(_ kind: ByteString, _ detail: ByteString = "") {
    steps.append("\(kind) \(detail)")
    counts[kind, default: 0] += 1
  }

  private var seconds: Int64 { target.store.state.withLock(\.seconds) }

  /// Takes a random step, and returns the promises that it has broken.
  mutating func step() async throws -> [ByteString] {
    let choice = draw(100)
    if clients.isEmpty || choice < 5 {
      try await addClient()
    } else if choice < 7 {
      clients.remove(at: draw(clients.count))
      note("death")
    } else if choice < 9 {
      target.store.state.withLock { $0.seconds += Self.timeout + 1 }
      note("delay")
    } else if choice < 40, let name = target.runningJobs.first {
      try end(name, choice: draw(12))
    } else {
      return try await send(of: draw(clients.count))
    }
    return []
  }

  private mutating func addClient() async throws {
    let versions = try await target.versions()
    let choice = draw(6)
    var client = Client(query: "applySet=shop&delete=true")
    if choice < 4 || versions.isEmpty {
      let release: ByteString = ["a", "b", "c"][draw(3)]
      client = Client(
        text: Self.input(release), query: "applySet=shop&prune=true", release: release)
    } else if choice == 4 {
      client.query = "applySet=shop&rollbackTo=\(versions[draw(versions.count)])"
    }
    clients.append(client)
    note("client", "\(client.query) \(client.release ?? "")")
  }

  private mutating func end(_ name: ByteString, choice: Int) throws {
    let uid = try target.uid(of: "jobs/\(name)")
    if choice == 0 {
      target.set("/registry/jobs/default/\(name)", nil)
      return note("job deleted", name)
    }
    target.end(job: name, succeeds: choice > 1)
    if let index = jobs.firstIndex(where: { $0.uid == uid }) {
      jobs[index].hasSucceeded = choice > 1
    }
    note(choice > 1 ? "job succeeded" : "job failed", name)
  }

  private mutating func send(of index: Int) async throws -> [ByteString] {
    var client = clients.remove(at: index)
    let query = client.query + "&hooks=run&hookTimeout=\(Self.timeout)"
    var result: ApplyResult?
    do {
      result = try await target.apply(client.text, query, as: nil, after: client.progress)
    } catch {
      // The set may be busy, or have lost a version or its parent to another client.
      guard [400, 404, 409].contains(error.code) else { throw error }
      note("refusal", error.message)
    }

    var violations = try observeJobs() + observeObject()
    if let result, result.errors.isEmpty, result.hooks != nil {
      note("step", "\(client.query) \(client.release ?? "")")
      client.progress = result.hooks
      clients.append(client)
    } else if let result, result.errors.isEmpty {
      note("success", "\(client.query) \(client.release ?? "")")
      violations += brokenPromises(to: client)
    } else if let result {
      note("failure", result.messages)
      violations += result.hooks == nil ? ["a valid input was rejected"] : []
    }

    let state = try await target.report("applySet=shop")[path: "hooks", "state"]
    if state == nil || state == "failed", try target.get("serviceaccounts/admin") != nil {
      violations.append("the hooks have ended, and their account remains")
    }
    return violations
  }

  private mutating func observeJobs() throws -> [ByteString] {
    var violations: [ByteString] = []
    for name in Self.jobNames {
      guard let object = try target.get("jobs/\(name)"),
        seenUIDs.insert(object.string("metadata", "uid")).inserted
      else { continue }
      let job = Job(
        name: name,
        release: object.list("spec", "template", "spec", "containers")[0].string("image"),
        uid: object.string("metadata", "uid"), startSeconds: seconds)

      if let last = jobs.last, last.name != name, target.runningJobs.contains(last.name),
        seconds - last.startSeconds <= Self.timeout
      {
        violations.append("\(name) has started beside \(last.name)")
      }
      if name == "second", !hasSucceeded(["first"], for: job.release) {
        violations.append("second has started without the success of first")
      }
      if try target.get("serviceaccounts/admin") == nil {
        violations.append("\(name) has started without its account")
      }
      jobs.append(job)
    }
    return violations
  }

  private mutating func observeObject() throws -> [ByteString] {
    let new = try target.get("configmaps/settings")?.string("data", "k")
    guard new != release else { return [] }
    let isPrepared = hasSucceeded(["first", "second"], for: new ?? release ?? "")
    release = new
    jobs = []
    note("change")
    return isPrepared ? [] : ["the object has changed before its hooks succeeded"]
  }

  /// Whether these were the last Jobs, and have all succeeded.
  private func hasSucceeded(_ names: [ByteString], for release: ByteString) -> Bool {
    let last = jobs.suffix(names.count)
    return last.map(\.name) == names && last.allSatisfy { $0.hasSucceeded && $0.release == release }
  }

  private func brokenPromises(to client: Client) -> [ByteString] {
    var violations: [ByteString] = []
    if let wanted = client.release, wanted != release {
      violations.append("an apply has succeeded without its object")
    }
    if client.query.contains("delete"), release != nil {
      violations.append("a deletion has succeeded, and the object remains")
    }
    if release != nil, !jobs.contains(where: { $0.name == "after" && $0.hasSucceeded }) {
      violations.append("a command has succeeded without the hook after its object")
    }
    return violations
  }
}

@Suite("Hooks among clients that overlap and die")
struct HookModelTests {
  @Test(
    "keep their order, and a success means that all have succeeded",
    arguments: TestSettings.seeds(3, long: 15))
  func model(seed: UInt64) async throws {
    var world = HookWorld(seed: seed)
    for _ in 0..<600 {
      let violations = try await world.step()
      try #require(
        violations == [],
        "\(world.steps.suffix(30).joined(separator: "\n"))\n\(TestSettings.replay(seed: seed, filter: "HookModelTests"))"
      )
    }
    for kind: ByteString in ["change", "success", "failure", "refusal", "death"] {
      #expect(world.counts[kind] != nil, "\(kind) has not occurred")
    }
  }
}
