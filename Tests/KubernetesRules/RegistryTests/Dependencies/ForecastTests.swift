import KeelsonDependencies
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonSerialization

@Suite("The forecast of deletions")
struct ForecastTests {
  private func record(
    _ path: ByteString, uid: ByteString, _ metadata: ByteString = "", _ rest: ByteString = ""
  )
    throws -> StoredRecord
  {
    let object = try yaml(
      "{apiVersion: v1, kind: Any, metadata: {uid: \(uid), \(metadata)}, \(rest)}")
    return StoredRecord(
      key: Bytes("/registry/\(path)".utf8), value: object.json, modRevision: .zero)
  }

  private func owners(_ names: some Sequence<ByteString>) -> ByteString {
    let references = names.map { "{apiVersion: v1, kind: ConfigMap, name: \($0), uid: \($0)}" }
    return "ownerReferences: [\(references.joined(separator: ", "))]"
  }

  private func map(_ name: ByteString, ownedBy names: ByteString...) throws -> StoredRecord {
    try record("configmaps/n/\(name)", uid: name, owners(names))
  }

  private func graph(_ records: StoredRecord...) -> DependencyGraph {
    DependencyGraph(complete: records, .kubernetes)
  }

  private func isUnknown(_ fate: Forecast.Fate) -> Bool {
    if case .unknown = fate { true } else { false }
  }

  @Test("is what the controllers do, for random graphs and changes")
  func model() throws {
    let start = try ForecastModel.start()
    var counts: [ByteString: Int] = [:]
    for seed in TestSettings.seeds(40, long: 600) {
      var model = ForecastModel(from: start, seed: seed)
      try model.run()
      let replay = TestSettings.replay(seed: seed, filter: "ForecastTests/model")
      try #require(model.mismatches == [], "\(replay)")
      counts.merge(model.counts, uniquingKeysWith: +)
    }

    // A single seed, as in a replay, need not reach every relation.
    guard counts["origin", default: 0] > 20 else { return }
    for prediction in ["owner", "container", "account", "stays with an owner"] {
      #expect(counts[prediction, default: 0] > 0, "\(prediction)")
    }
    #expect(counts["unknown", default: 0] * 10 < counts["owner", default: 0])
  }

  @Test("names the first and the last step of a chain")
  func chain() throws {
    let records = try [map("a"), map("b", ownedBy: "a"), map("c", ownedBy: "b")]
    let forecast = DependencyGraph(complete: records, .kubernetes)
      .forecast(after: [.delete(records[0].key)])
    let deletion = try #require(forecast.deletion(of: records[2].key))
    #expect(deletion.origin == records[0].key)
    #expect(deletion.through?.key == records[1].key)
    #expect(forecast.consequences.map(\.name) == ["b", "c"])
  }

  @Test("does not blame a change for a deletion that is already under way")
  func pending() throws {
    let orphan = try map("b", ownedBy: "gone")
    let other = try map("a")
    let forecast = graph(orphan, other).forecast(after: [.delete(other.key)])
    #expect(forecast.deletion(of: orphan.key)?.isPending == true)
    #expect(forecast.consequences.isEmpty)
  }

  @Test("takes an owner that has not been read for one that stays")
  func partialGraph() throws {
    let owner = try map("a")
    let dependent = try map("c", ownedBy: "a", "b")
    var graph = DependencyGraph(.kubernetes)
    graph.insert(owner)
    graph.insert(dependent)
    #expect(graph.forecast(after: [.delete(owner.key)]).fate(of: dependent.key) == .stays)

    graph.insertAbsence(at: try map("b").key)
    #expect(graph.forecast(after: [.delete(owner.key)]).consequences.map(\.name) == ["c"])
  }

  @Test("is unknown for what cannot be decrypted, and for what only that holds")
  func encrypted() throws {
    var hidden = try map("b")
    hidden.value = Bytes("k8s:enc:aesgcm:v1:key:xxxx".utf8)
    let owner = try map("a")
    let dependent = try map("c", ownedBy: "a", "b")
    let forecast = graph(owner, hidden, dependent).forecast(after: [.delete(owner.key)])
    #expect(isUnknown(forecast.fate(of: hidden.key)))
    #expect(isUnknown(forecast.fate(of: dependent.key)))
  }

  @Test(
    "has a volume go with the claim to which it is bound, unless it is retained",
    arguments: [
      ("Delete", "c", true), ("Recycle", "c", true), ("Retain", "c", false),
      ("Delete", "''", false),
    ] as [(ByteString, ByteString, Bool)])
  func volumes(policy: ByteString, uid: ByteString, isLost: Bool) throws {
    let claim = try record("persistentvolumeclaims/n/data", uid: "c")
    let volume = try record(
      "persistentvolumes/disk", uid: "v", "",
      "spec: {persistentVolumeReclaimPolicy: \(policy), claimRef: {namespace: n, name: data, uid: \(uid)}}"
    )
    let successor = try record("persistentvolumeclaims/n/data", uid: "other")
    for change in [Forecast.Change.delete(claim.key), .write(successor)] {
      #expect(
        (graph(claim, volume).forecast(after: [change]).deletion(of: volume.key) != nil) == isLost)
    }
  }

  @Test("has Endpoints go with their Service, and does not know the end of a replacement")
  func endpoints() throws {
    let service = try record("services/specs/n/db", uid: "s")
    let endpoints = try record("services/endpoints/n/db", uid: "e")
    let successor = try record("services/specs/n/db", uid: "other")
    let both = graph(service, endpoints)
    #expect(both.forecast(after: [.delete(service.key)]).deletion(of: endpoints.key) != nil)
    #expect(isUnknown(both.forecast(after: [.write(successor)]).fate(of: endpoints.key)))
    #expect(graph(endpoints).forecast().fate(of: endpoints.key) == .stays)
  }

  @Test("lets the controllers act between two transactions, but not within one")
  func transactions() throws {
    let start = graph(try map("a"), try map("b", ownedBy: "a")).forecast()
    let successor = Forecast.Change.write(try record("configmaps/n/a", uid: "other"))
    let detached = try map("b")

    var together = start
    #expect(together.apply([successor, .write(detached)]) == [])
    var apart = start
    #expect(apart.apply([successor]) == [detached.key])
  }

  @Test("follows a long chain of owners, all of which own one object")
  func longChain() throws {
    let names = (0..<2_000).map { "o\($0)" }
    var records = try zip(names.dropFirst(), names).map { try map($0, ownedBy: $1) }
    let first = try map(names[0])
    records += [first, try record("configmaps/n/last", uid: "last", owners(names))]
    let forecast = DependencyGraph(complete: records, .kubernetes).forecast(after: [
      .delete(first.key)
    ])
    #expect(forecast.consequences.count == names.count)
  }
}
