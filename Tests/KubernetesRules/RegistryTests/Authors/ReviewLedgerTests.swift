import KeelsonDependencies
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthors
@testable import KeelsonDocuments

@Suite("Observed authors")
struct ReviewLedgerTests {
  private static let key = ResourceType.deployments.key(namespace: "shop", name: "web")

  private func object(
    _ spec: ByteString = "", at revision: Int = 7, _ metadata: ByteString = "",
    uid: ByteString = "u"
  ) throws -> Value {
    try yaml(
      """
      {apiVersion: apps/v1, spec: {\(spec)},
       metadata: {name: web, namespace: shop, uid: \(uid), resourceVersion: "\(revision)", \(metadata)}}
      """)
  }

  private func review(
    by user: ByteString, from old: Value?, to new: Value?, _ fields: ByteString = ""
  ) throws -> AdmissionReview {
    let request = try yaml(
      "{resource: {group: apps, resource: deployments}, userInfo: {username: \(user)}, \(fields)}")
    let document = Value.object([
      "request": request.with("oldObject", old ?? .null).with("object", new ?? .null)
    ])
    return try #require(AdmissionReview(document))
  }

  private func write(_ object: Value?, replacing revision: Int = 7) -> ObservedWrite {
    ObservedWrite(
      replacing: ReplacedVersion(key: Self.key, revision: Revision(Int64(revision))),
      by: object?.withMetadata { $0["resourceVersion"] = nil })
  }

  /// A ledger whose webhook has been responding for a while.
  private struct Clocked {
    var ledger: ReviewLedger
    var now = Duration.zero

    init(capacity: Int = 1_000) {
      ledger = ReviewLedger(start: .zero, capacity: capacity)
      run(for: .seconds(4))
    }

    mutating func run(for time: Duration) {
      let end = now + time
      while now < end {
        now = min(end, now + .milliseconds(500))
        ledger.noteAlive(at: now)
      }
    }

    mutating func add(_ review: AdmissionReview) { ledger.add(review, at: now) }

    mutating func user(of write: ObservedWrite) -> ByteString? {
      ledger.author(of: write, at: now)?.user
    }
  }

  private func user(of write: ObservedWrite, after reviews: AdmissionReview...) -> ByteString? {
    var clocked = Clocked()
    for review in reviews {
      clocked.add(review)
    }
    return clocked.user(of: write)
  }

  @Test("an update is known by its content, and an equal one of another user makes it ambiguous")
  func updates() throws {
    let ann = try review(by: "ann", from: object(), to: object("replicas: 2, selector: null"))
    let bob = try review(by: "bob", from: object(), to: object("replicas: 3"))
    let eve = try review(by: "eve", from: object(), to: object("replicas: 3"))
    #expect(user(of: write(try object("replicas: 2")), after: ann, bob) == "ann")
    #expect(user(of: write(try object("replicas: 3")), after: bob, bob) == "bob")
    #expect(user(of: write(try object("replicas: 3")), after: bob, eve) == nil)
    #expect(user(of: write(try object("replicas: 4")), after: ann) == nil)
    #expect(user(of: write(try object("replicas: 2"), replacing: 8), after: ann) == nil)
    #expect(user(of: write(nil), after: ann) == nil)
  }

  @Test("a request that stores nothing explains no write of the control plane")
  func withoutEffect() throws {
    let status = try object("replicas: 2").with("status", yaml("{replicas: 1}"))
    let scale = try review(
      by: "ann", from: object("replicas: 2"), to: object("replicas: 2"), "subResource: scale")
    #expect(user(of: write(status), after: scale) == nil)

    let dryRun = try review(by: "ann", from: object(), to: nil, "dryRun: true")
    #expect(user(of: write(nil), after: dryRun) == nil)

    let held = try object("", "deletionTimestamp: t, finalizers: [f]")
    let repeated = try review(by: "ann", from: held, to: nil)
    #expect(user(of: write(nil), after: repeated) == nil)
    #expect(user(of: write(held), after: repeated) == nil)
  }

  @Test("a deletion is a removal or the start of a termination, and so is the last finalizer's end")
  func deletions() throws {
    let deletion = try review(by: "ann", from: object(), to: nil)
    #expect(user(of: write(nil), after: deletion) == "ann")
    #expect(user(of: write(try object("", "deletionTimestamp: t")), after: deletion) == "ann")
    #expect(user(of: write(try object("replicas: 1")), after: deletion) == nil)

    let release = try review(
      by: "bob", from: object("", "deletionTimestamp: t, finalizers: [f]"),
      to: object("", "deletionTimestamp: t"))
    #expect(user(of: write(nil), after: release) == "bob")
  }

  @Test("a full ledger stays within its bound, and names only creations until it is complete again")
  func overflow() throws {
    var clocked = Clocked(capacity: 10)
    for revision in 100..<200 {
      clocked.add(try review(by: "eve", from: object(at: revision), to: nil))
      #expect(clocked.ledger.count <= 10)
    }
    clocked.add(try review(by: "ann", from: object(), to: nil))
    clocked.add(try review(by: "bob", from: nil, to: object(uid: "new")))
    #expect(clocked.user(of: write(nil)) == nil)
    #expect(clocked.user(of: write(try object(uid: "new"), replacing: 0)) == "bob")

    clocked.run(for: .seconds(130))
    #expect(clocked.ledger.count == 0)
  }

  @Test(
    "no write gets another user's name, whatever is denied, delayed or lost in a stall",
    arguments: TestSettings.seeds(20, long: 2_000))
  func races(seed: UInt64) throws {
    var random = SplitMix64(seed: seed)
    var clocked = Clocked()
    var named = 0
    for revision in 1...60 {
      // Several requests for one version, with few different results.
      let stalls = Int.random(in: 0..<8, using: &random) == 0
      var requests: [(user: ByteString, result: Value?)] = []
      for user: ByteString in ["ann", "bob", "eve"] where Bool.random(using: &random) {
        let replicas = Int.random(in: 0..<3, using: &random)
        let result = replicas == 0 ? nil : try object("replicas: \(replicas)", at: revision)
        requests.append((user, result))

        // kube-apiserver gives a review up only after its timeout.
        if stalls, Bool.random(using: &random) {
          clocked.now += .milliseconds(Int.random(in: 1_000..<9_000, using: &random))
        } else {
          clocked.add(try review(by: user, from: object(at: revision), to: result))
          // Another webhook is slow.
          if !stalls, Int.random(in: 0..<6, using: &random) == 0 {
            clocked.run(for: .seconds(Int.random(in: 1..<15, using: &random)))
          }
        }
      }

      for request in requests.shuffled(using: &random) where Bool.random(using: &random) {
        let user = clocked.user(of: write(request.result, replacing: revision))
        #expect(user ?? request.user == request.user, "revision \(revision)")
        named += user == nil ? 0 : 1
      }
      clocked.run(for: .seconds(4))
    }
    #expect(named > 5)
  }

  @Test("a pod is a program unless it runs a deploy tool, and a token without a pod is a person's")
  func peopleAndOperators() throws {
    func writer(
      _ account: ByteString, in pod: ByteString?, from old: Value?, to new: Value?
    ) -> PastWrite.Writer {
      let author = ChangeAuthor(observing: "system:serviceaccount:ops:" + account, in: pod)
      return PastWrite(.deployments, from: old, to: new, by: author).writer
    }
    let byHelm = try object("", "managedFields: [{manager: helm}]")
    #expect(writer("operator", in: "operator-1", from: byHelm, to: nil) == .program)
    #expect(writer("kustomize-controller", in: "flux-1", from: byHelm, to: nil) == .person)
    #expect(writer("runner", in: "job-1", from: nil, to: byHelm) == .person)

    let byScript = try object("", "managedFields: [{manager: script}]")
    #expect(writer("operator", in: "operator-1", from: nil, to: byScript) == .program)
    #expect(writer("ci", in: nil, from: nil, to: byScript) == .person)
    let operated = try object(
      "replicas: 2",
      "managedFields: [{manager: script, fieldsV1: {'f:spec': {'f:replicas': {}}}}, {manager: script, subresource: status}]"
    )
    #expect(writer("ci", in: nil, from: try object(), to: operated) != .person)
  }
}
