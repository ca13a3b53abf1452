import Foundation
import KeelsonAPIMachinery
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonRequests
import KeelsonTestSupport
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches
@testable import KeelsonKubernetesRuntime

@Suite("Selector indexes", .serialized)
struct SelectorIndexTests {
  private struct Pod: Equatable {
    var node: String
    var app: String?
  }

  /// The pods by "namespace/name".
  private typealias Pods = [String: Pod]

  private struct Page {
    var names: [String]
    var revision: Int64
    var next: String

    init(_ response: Response) throws {
      guard response.status == 200,
        let list = try JSONSerialization.jsonObject(with: response.body) as? [String: Any],
        let items = list["items"] as? [[String: Any]],
        let metadata = list["metadata"] as? [String: Any]
      else { throw HarnessError(response.head + response.text) }
      names = items.map(SelectorIndexTests.name)
      revision = Int64(metadata["resourceVersion"] as? String ?? "") ?? 0
      next = metadata["continue"] as? String ?? ""
    }
  }

  private static let prefix = Bytes("/registry/pods/".utf8)
  /// One namespace is large enough for its own indexes, and the other is not.
  private static let names = (0..<1_500).map { "\($0 < 1_300 ? "big" : "small")/p\($0)" }
  /// The label values of a third of the pods.
  private static let rareApps = (10..<30).map { "a\($0)" }

  private static func name(of object: [String: Any]) -> String {
    let metadata = object["metadata"] as? [String: Any] ?? [:]
    return "\(metadata["namespace"] ?? "")/\(metadata["name"] ?? "")"
  }

  private static func randomPod(_ random: inout SeededGenerator) -> Pod {
    let (node, app) = (
      Int.random(in: 0..<40, using: &random), Int.random(in: 0..<60, using: &random)
    )
    // Half of the pods share one label value, for which a scan is preferred.
    return Pod(
      node: node == 0 ? "" : "n\(node)", app: app < 5 ? nil : app < 30 ? "a\(app)" : "common")
  }

  /// Writes pods in one transaction of the etcd API. A nil pod is deleted.
  private static func write(_ changes: [String: Pod?], to server: TestServer) async throws {
    var transaction = TransactionOperation()
    for (name, pod) in changes {
      let (key, parts) = (prefix + Bytes(name.utf8), name.split(separator: "/"))
      guard let pod else {
        transaction.success.append(.deleteRange(DeleteRangeOperation(KeyRange(key))))
        continue
      }
      let object =
        #"{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"\#(parts[0])","name":"\#(parts[1])","uid":"1","#
        + #""labels":{\#(pod.app.map { #""app":"\#($0)""# } ?? "")}},"#
        + #""spec":{"nodeName":"\#(pod.node)","containers":[{"name":"c","image":"i"}]}}"#
      transaction.success.append(.put(PutOperation(key: key, value: Bytes(object.utf8))))
    }
    try await server.applyCommand(.transaction(transaction))
  }

  private static func fill(_ server: TestServer, _ random: inout SeededGenerator) async throws
    -> Pods
  {
    for name in ["big", "small"] {
      _ = try await server.text("POST", "/api/v1/namespaces", #"{"metadata":{"name":"\#(name)"}}"#)
    }
    let pods = Dictionary(uniqueKeysWithValues: names.map { ($0, randomPod(&random)) })
    try await write(pods, to: server)
    return pods
  }

  /// Changes pods through the etcd API, which leaves JSON, and through the Kubernetes API, which stores protobuf.
  private static func change(
    _ pods: inout Pods, on server: TestServer, _ random: inout SeededGenerator
  ) async throws {
    var changes: [String: Pod?] = [:]
    for name in names.shuffled(using: &random).prefix(60) {
      pods[name] = Int.random(in: 0..<10, using: &random) == 0 ? nil : randomPod(&random)
      changes.updateValue(pods[name], forKey: name)
    }
    try await write(changes, to: server)
    for name in names.shuffled(using: &random).prefix(5) where pods[name] != nil {
      let app = randomPod(&random).app
      let reply = try await server.sendRequest(
        "PATCH", "/api/v1/namespaces/" + name.replacing("/", with: "/pods/"),
        #"{"metadata":{"labels":{"app":\#(app.map { "\"\($0)\"" } ?? "null")}}}"#,
        type: "application/merge-patch+json")
      try #require(reply.status == 200, "\(reply.text)")
      pods[name]?.app = app
    }
  }

  /// Returns the path and query of a random list, and the rule by which it selects.
  private static func randomList(_ random: inout SeededGenerator) -> (String, (String, Pod) -> Bool)
  {
    let (one, other) = (randomPod(&random), randomPod(&random))
    let (app, otherApp) = (one.app ?? "none", other.app ?? "none")
    let name = "p\(Int.random(in: 0..<names.count, using: &random))"
    let selectors: [(String, (String, Pod) -> Bool)] = [
      ("fieldSelector=spec.nodeName%3D\(one.node)", { $1.node == one.node }),
      ("labelSelector=app%3D\(app)", { $1.app == app }),
      ("labelSelector=app+in+(\(app),\(otherApp))", { $1.app == app || $1.app == otherApp }),
      (
        "labelSelector=app!%3D\(app)&fieldSelector=spec.nodeName%3D\(one.node)",
        { $1.app != app && $1.node == one.node }
      ),
      (
        "labelSelector=app%3D\(app)&fieldSelector=spec.nodeName!%3D\(one.node)",
        { $1.app == app && $1.node != one.node }
      ),
      (
        "fieldSelector=metadata.namespace%3Dbig,spec.nodeName%3D\(one.node)",
        { $0.hasPrefix("big/") && $1.node == one.node }
      ),
      ("labelSelector=!app", { $1.app == nil }),
      ("labelSelector=app", { $1.app != nil }),
      ("labelSelector=app!%3Dcommon", { $1.app != "common" }),
      (
        "labelSelector=app+notin+(common,\(Self.rareApps.joined(separator: ",")))",
        { $1.app != "common" && !Self.rareApps.contains($1.app ?? "") }
      ),
      (
        "labelSelector=!app&fieldSelector=spec.nodeName!%3D\(one.node)",
        { $1.app == nil && $1.node != one.node }
      ),
      ("fieldSelector=metadata.namespace%3Dsmall", { key, _ in key.hasPrefix("small/") }),
      ("fieldSelector=metadata.name%3D\(name)", { key, _ in key.hasSuffix("/" + name) }),
    ]
    let (query, selects) = selectors[Int.random(in: selectors.indices, using: &random)]
    let namespace = ["", "", "big/", "small/"][Int.random(in: 0..<4, using: &random)]
    return (
      "/api/v1/\(namespace.isEmpty ? "" : "namespaces/" + namespace)pods?\(query)",
      { $0.hasPrefix(namespace) && selects($0, $1) }
    )
  }

  /// Looks up the pods of the node "n1", and waits for a build if one starts.
  private static func lookUp(
    in indexes: SelectorIndexes, of server: TestServer,
    query: String = "fieldSelector=spec.nodeName%3Dn1"
  ) async throws -> SelectorIndexes.Lookup {
    let selector = try ListOptions(
      QueryParameters(ByteString(query)), .builtIn("pods"), version: "v1"
    ).selector
    return try await eventually("the end of a build") {
      let found = indexes.lookUp(
        selector, below: prefix, isClusterWide: true, at: server.member.store.currentRevision,
        maximum: 100, waiter: {})
      return found == .waiting ? nil : found
    }
  }

  private static func keysOfFirstNode(_ pods: Pods) -> SelectorIndexes.Lookup {
    .candidates(Set(pods.filter { $1.node == "n1" }.keys.map { prefix + Bytes($0.utf8) }))
  }

  @Test(
    "give the lists, pages and initial events that a model predicts, under random writes and compactions"
  )
  func model() async throws {
    var random = SeededGenerator.fromEnvironment()
    let replay = random.replay("SelectorIndexTests/model")
    let server = try await TestServer()
    var pods = try await Self.fill(server, &random)
    for round in 0..<TestSettings.size(15, long: 45) {
      let (path, selects) = Self.randomList(&random)
      let expected = pods.filter(selects).keys.sorted()
      let whole = try Page(await server.sendRequest("GET", path))
      #expect(whole.names == expected, "\(path) \(replay)")

      let initial = try await server.watch(
        path
          + "&watch=1&sendInitialEvents=1&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=1&timeoutSeconds=1"
      )
      let events = try await initial.text(through: "initial-events-end").split(separator: "\n")
      let added = try events.dropLast().map {
        let event = try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any]
        return Self.name(of: event?["object"] as? [String: Any] ?? [:])
      }
      #expect(added == expected, "\(path) \(replay)")

      // Later pages, and the exact list, show the first page's revision although the pods change.
      var (paged, next): ([String], String) = ([], "")
      repeat {
        let page = try Page(
          await server.sendRequest(
            "GET", path + "&limit=\(expected.count / 3 + 1)&continue=" + next))
        paged += page.names
        next = page.next
        try await Self.change(&pods, on: server, &random)
      } while !next.isEmpty
      #expect(paged == expected, "\(path) \(replay)")
      let exact = path + "&resourceVersionMatch=Exact&resourceVersion=\(whole.revision)"
      #expect(
        try Page(await server.sendRequest("GET", exact)).names == expected, "\(path) \(replay)")

      if round % 10 == 9 {
        try await server.applyCommand(.compact(server.member.store.currentRevision))
        #expect(try await server.sendRequest("GET", exact).status == 410, "\(path) \(replay)")
      }
    }
    await server.stop()
  }

  @Test("send a change only to the watches that select it, also when they resume")
  func dispatch() async throws {
    var random = SeededGenerator(seed: 4)
    let server = try await TestServer()
    _ = try await Self.fill(server, &random)
    try await Self.write(["big/mover": Pod(node: "n1")], to: server)
    let start = server.member.store.currentRevision
    func watch(_ selector: String) async throws -> OpenWatch {
      try await server.watch(
        "/api/v1/namespaces/big/pods?watch=1&resourceVersion=\(start)&fieldSelector=\(selector)")
    }
    func types(_ watch: OpenWatch, through marker: String) async throws -> String {
      try await watch.text(through: marker).matches(of: /\{"type":"([A-Z]+)"/).map(\.1).joined(
        separator: " ")
    }
    var live: [OpenWatch] = []
    let others = server.member.watches.statistics.watches
    for node in 1...20 { live.append(try await watch("spec.nodeName%3Dn\(node)")) }
    // A response begins before its watch is registered, and a late watch catches up unfiltered.
    let before = try await eventually("the registered watches") {
      let statistics = server.member.watches.statistics
      return statistics.watches >= others + 20 && statistics.slowWatches == 0 ? statistics : nil
    }
    for number in 0..<100 {
      try await Self.write(["big/other": Pod(node: "elsewhere", app: "a\(number)")], to: server)
    }
    for pod in [Pod(node: "n1", app: "a"), Pod(node: "n2"), nil] {
      try await Self.write(["big/mover": pod], to: server)
    }
    func check(_ first: OpenWatch, _ second: OpenWatch) async throws {
      #expect(try await types(first, through: "DELETED") == "MODIFIED DELETED")
      #expect(try await types(second, through: "DELETED") == "ADDED DELETED")
    }
    try await check(live[0], live[1])
    try await check(watch("spec.nodeName%3Dn1"), watch("spec.nodeName%3Dn2"))
    #expect(
      try await types(watch("metadata.name%3Dmover"), through: "DELETED")
        == "MODIFIED MODIFIED DELETED")
    // The resumed watches got their events from a journal, and the live ones two each.
    let after = server.member.watches.statistics
    #expect(after.deliveredEvents - before.deliveredEvents == 4)
    #expect(after.recentReads == before.recentReads)

    try await server.applyCommand(.compact(server.member.store.currentRevision))
    #expect(try await watch("spec.nodeName%3Dn3").textToEnd().contains(#""code":410"#))
    await server.stop()
  }

  @Test("spare a list the objects that it does not select, and report one that cannot be decoded")
  func reads() async throws {
    var random = SeededGenerator(seed: 1)
    let server = try await TestServer()
    var pods = try await Self.fill(server, &random)
    let path = "/api/v1/pods?fieldSelector=spec.nodeName%3Dn1"
    #expect(try await server.sendRequest("GET", path).status == 200)
    try await Self.change(&pods, on: server, &random)
    // Without a waiter, only an index that the request has built can answer.
    let selector = try ListOptions(
      QueryParameters("fieldSelector=spec.nodeName%3Dn1"), .builtIn("pods"), version: "v1"
    ).selector
    let found = server.api.context.reads.selectorIndexes.lookUp(
      selector, below: Self.prefix, isClusterWide: true, at: server.member.store.currentRevision,
      maximum: 100, waiter: nil)
    #expect(found == Self.keysOfFirstNode(pods))

    try await server.put("/registry/pods/big/broken", "not an object")
    let reply = try await server.sendRequest("GET", path)
    #expect(reply.status == 500 && reply.text.contains("broken"), "\(reply.text)")
    let named = try await server.sendRequest(
      "GET", "/api/v1/namespaces/big/pods?fieldSelector=metadata.name%3Dother")
    #expect(try Page(named).names.isEmpty)
    await server.stop()
  }

  @Test("serve any selector that matches few objects, with the keys of a scan")
  func wholeSelectors() async throws {
    let server = try await TestServer()
    let indexes = server.api.context.reads.selectorIndexes
    func lookUp(_ query: String) async throws -> SelectorIndexes.Lookup {
      try await Self.lookUp(in: indexes, of: server, query: query)
    }

    var random = SeededGenerator(seed: 5)
    let names = (0..<200).map { "default/p\($0)" }
    let usual = Pod(node: "n1", app: "common")
    var pods = Dictionary(uniqueKeysWithValues: names.map { ($0, usual) })
    func scan(_ selects: (Pod) -> Bool) -> SelectorIndexes.Lookup {
      .candidates(Set(pods.filter { selects($1) }.keys.map { Self.prefix + Bytes($0.utf8) }))
    }
    let selectors: [(query: String, selects: (Pod) -> Bool)] = [
      ("labelSelector=!app", { $0.app == nil }),
      ("labelSelector=app!%3Dcommon", { $0.app != "common" }),
      ("labelSelector=app,app+notin+(common,a7)", { ![nil, "common", "a7"].contains($0.app) }),
      ("fieldSelector=spec.nodeName!%3Dn1", { $0.node != "n1" }),
      // The equality alone matches too many objects.
      (
        "labelSelector=app%3Dcommon&fieldSelector=spec.nodeName!%3Dn1",
        { $0.app == "common" && $0.node != "n1" }
      ),
    ]

    try await Self.write(pods, to: server)
    for _ in 0..<8 {
      var changes: [String: Pod?] = [:]
      for name in names.prefix(40).shuffled(using: &random).prefix(20) {
        let choices = [
          nil, usual, Pod(node: "n1"), Pod(node: "", app: ""), Self.randomPod(&random),
        ]
        pods[name] = choices[Int.random(in: choices.indices, using: &random)]
        changes.updateValue(pods[name], forKey: name)
      }
      try await Self.write(changes, to: server)
      for (query, selects) in selectors {
        #expect(try await lookUp(query) == scan(selects), "\(query)")
      }
    }

    // A selector that matches too many objects gets no memory.
    let byteCount = indexes.byteCount
    #expect(try await lookUp("fieldSelector=spec.nodeName!%3Dn2") == .unavailable)
    #expect(indexes.byteCount == byteCount)
    await server.stop()
  }

  @Test("are given up if they have missed events")
  func gap() async throws {
    var random = SeededGenerator(seed: 2)
    let server = try await TestServer()
    _ = try await Self.fill(server, &random)
    let selector = try ListOptions(
      QueryParameters("labelSelector=app%3Da7"), .builtIn("pods"), version: "v1"
    ).selector
    let scope = SelectorIndex.Scope(
      prefix: Self.prefix, criterion: .field(selector.equalities[0].field))
    var index = try #require(SelectorIndex(scope, server.api.context.store) { _ in true })
    let (store, built) = (server.member.store, server.member.store.currentRevision)
    try await Self.write(["big/late": Pod(node: "n1", app: "a7")], to: server)
    let found = index.candidates(
      for: [Bytes("a7".utf8)], at: store.currentRevision, maximum: 100)
    #expect(found?.contains(Self.prefix + "big/late".utf8) == true)

    let filler = String(repeating: "x", count: 1_000_000)
    while store.recentEvents(from: built.next, through: built.next, maxEvents: 1) != nil {
      try await server.put("/filler", filler)
    }
    #expect(
      index.candidates(for: [Bytes("a7".utf8)], at: store.currentRevision, maximum: 100)
        == nil)
    let isCurrent = index.catchUp()
    #expect(!isCurrent)
    await server.stop()
  }

  @Test("are bounded in memory and number, and each kind leaves room for the others")
  func bounds() async throws {
    var random = SeededGenerator(seed: 3)
    let server = try await TestServer()
    let pods = try await Self.fill(server, &random)
    let context = server.api.context
    let small = SelectorIndexes(context.store, context.readers, maxBytes: 10_000) { false }
    #expect(try await Self.lookUp(in: small, of: server) == .unavailable)

    // Whole selectors and labels are counted apart.
    for requirement in ["", "%3Dv"] {
      for number in 0...KubernetesLimits.selectorIndexesOfOnePrefix {
        let found = try await Self.lookUp(
          in: context.reads.selectorIndexes, of: server,
          query: "labelSelector=l\(number)" + requirement)
        let hasRoom = number < KubernetesLimits.selectorIndexesOfOnePrefix
        #expect(found == (hasRoom ? .candidates([]) : .unavailable))
      }
    }
    #expect(
      try await Self.lookUp(in: context.reads.selectorIndexes, of: server)
        == Self.keysOfFirstNode(pods))
    await server.stop()
  }
}
