import KeelsonKubernetesRecordings
import KeelsonPrimitives

import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonSerialization

/// The writes that other clients made between the exchanges of a recording, at their original revisions. Replaying them
/// lets each exchange find the same objects, and gives its own writes the same revisions.
struct ReplayPlan {
  /// A record that another client wrote or deleted.
  struct Change {
    var key: Bytes
    var value: Bytes?
  }

  /// The changes by other clients, by revision. The content of many revisions is unknown.
  private(set) var changes: [Int64: [Change]] = [:]
  /// The store's revision before the first exchange.
  let firstRevision: Int64
  /// The store's revision at the start of each exchange.
  private(set) var starts: [Int64] = []

  private let kinds: ResourceTable
  private let transposed: Transposition
  /// The last exchange that shows an object, by the object's uid.
  private var lastShown: [String: Int] = [:]
  /// The store's revision at the end of each exchange.
  private var ends: [Int64] = []
  /// The revisions that the exchanges create themselves.
  private var own: Set<Int64> = []
  /// The compacted revision, which applies once an exchange observes the compaction.
  private let forgotten: Int64
  /// The existing objects, by UID.
  private var residents: [String: Resident] = [:]

  /// - Parameter first: the store's revision before the first exchange.
  /// - Parameter unseen: writes of other clients that no response shows, by revision: new objects, or fields of
  ///   existing ones.
  /// - Parameter port: the server's port, which replaces the recorded one.
  init(
    _ exchanges: [RecordedExchange], after first: Int64, unseen: [Int64: [Value]], port: Int
  ) throws {
    kinds = .recorded(exchanges)
    firstRevision = first
    forgotten = exchanges.filter(\.findsHistoryGone).compactMap(\.currentRevision).first ?? first
    for (place, exchange) in exchanges.enumerated() {
      for uid in exchange.mentionedObjects { lastShown[uid] = place }
    }
    let recordedPort = exchanges.lazy.compactMap(\.serverAddress).first?.split(separator: ":").last
    transposed = Transposition(
      exchanges.flatMap(\.storedObjects),
      ports: recordedPort.flatMap { Int64($0) }.map { [$0: Int64(port)] } ?? [:])
    var rest = unseen.sorted { $0.key < $1.key }[...]
    for (place, exchange) in exchanges.enumerated() {
      var last = ends.last ?? first
      if let next = rest.first, next.value.contains(where: { exchange.names($0, kinds) }) {
        last = max(last, next.key)
      }
      var span = span(of: exchange, after: last)
      while let next = rest.first, next.key <= span.lowerBound {
        for object in next.value { try put(merged(object), at: next.key) }
        rest.removeFirst()
      }
      removeWhatIsGone(exchange, place, &span)
      try addWhatOthersWrote(before: exchange, span.lowerBound)
      starts.append(span.lowerBound)
      ends.append(span.upperBound)
      if exchange.mayWrite { own.formUnion(span.lowerBound + 1..<span.upperBound + 1) }
      for object in exchange.storedObjects {
        if let resident = Resident(object, kinds) { residents[resident.uid] = resident }
      }
    }
    for object in exchanges.flatMap(\.storedObjects) {
      let revision = object.revision ?? 0
      if !own.contains(revision) { try put(object, at: revision) }
    }
  }

  /// Returns the object, if it exists, merged with the fields that other clients added.
  private func merged(_ addition: Value) -> Value {
    guard let key = Resident(addition, kinds)?.key,
      let resident = residents.values.first(where: { $0.key == key })
    else { return addition }
    return resident.object.merging(addition)
  }

  /// Adds the writes that an update reveals other clients to have made since the object was last seen: its status, and
  /// the manager of that.
  private mutating func addWhatOthersWrote(
    before exchange: RecordedExchange, _ revision: Int64
  ) throws {
    guard exchange.mayWrite, ["PATCH", "PUT", "DELETE"].contains(exchange.method),
      RecordedPath(String(exchange.path))?.part == nil, let response = exchange.response,
      let known = residents[String(response.string("metadata", "uid"))]?.object,
      let status = response["status"], known["status"] != nil, known["status"] != status,
      !own.contains(revision)
    else { return }
    func isOfStatus(_ entry: Value) -> Bool { entry["subresource"] == "status" }
    let entries =
      known.list("metadata", "managedFields").filter { !isOfStatus($0) }
      + response.list("metadata", "managedFields").filter(isOfStatus)
    var object = known.merging(
      .object(["metadata": .object(["managedFields": .array(entries)])])
    ).object
    object?["status"] = status
    try put(object.map(Value.object) ?? known, at: revision)
  }

  private mutating func put(_ object: Value, at revision: Int64) throws {
    guard let type = kinds.type(of: object) else { return }
    let revision = max(revision, firstRevision + 1)
    let record = try StoredRecord(responded: transposed(object), type)
    if changes[revision]?.contains(where: { $0.key == record.key }) == true { return }
    changes[revision, default: []].append(Change(key: record.key, value: record.value))
  }

  /// Returns the store's revisions at the start and end of an exchange.
  private func span(of exchange: RecordedExchange, after revision: Int64) -> ClosedRange<Int64> {
    let revision = exchange.findsHistoryGone ? max(revision, forgotten) : revision
    if exchange.isWatch { return exchange.watchedRevisions(after: revision) }
    let shown = exchange.response?.revision
    guard exchange.mayWrite else {
      let start = max(revision, shown ?? exchange.currentRevision ?? 0)
      return start...start
    }
    if let shown, exchange.response?["items"] == nil {
      return shown > revision ? shown - 1...shown : revision...revision
    }
    // The objects of a collection are deleted one by one. A response without an object refers to a deleted one.
    let start = max(revision, shown ?? 0)
    return start...start + Int64(exchange.response?["items"]?.elements?.count ?? 1)
  }

  // MARK: Removals

  /// An object that exists for part of the recording.
  struct Resident {
    var uid: String
    var type: ResourceType
    var namespace: String?
    var name: String
    var object: Value

    var labels: Value? { object[path: "metadata", "labels"] }

    init?(_ object: Value, _ kinds: ResourceTable) {
      guard let type = kinds.type(of: object) else { return nil }
      self.type = type
      uid = String(object.string("metadata", "uid"))
      namespace = type.isNamespaced ? String(object.string("metadata", "namespace")) : nil
      name = String(object.string("metadata", "name"))
      self.object = object
    }

    var key: Bytes { type.key(namespace: namespace.map(ByteString.init), name: ByteString(name)) }
  }

  /// Plans deletions of the objects that a response would have shown but lacks, and that no later response shows.
  private mutating func removeWhatIsGone(
    _ exchange: RecordedExchange, _ place: Int, _ span: inout ClosedRange<Int64>
  ) {
    for resident in residents.values.sorted(by: { $0.uid < $1.uid }) {
      guard let last = lastShown[resident.uid], last < place, exchange.lacks(resident) else {
        continue
      }
      residents[resident.uid] = nil
      // Uses a revision in between whose content is unknown, or else one more revision.
      let free = (ends[last]...max(ends[last], span.lowerBound)).dropFirst().last {
        !own.contains($0)
      }
      if free == nil { span = span.lowerBound + 1...span.upperBound + 1 }
      changes[free ?? span.lowerBound, default: []].append(Change(key: resident.key))
    }
    for object in exchange.removedObjects {
      guard let resident = Resident(object, kinds), lastShown[resident.uid] == place else {
        continue
      }
      residents[resident.uid] = nil
      if exchange.isWatch {
        changes[object.revision ?? 0, default: []].append(Change(key: resident.key))
      }
    }
    if exchange.removesObject, let path = RecordedPath(String(exchange.path)) {
      for resident in residents.values where path.leads(to: resident) {
        residents[resident.uid] = nil
      }
    }
  }
}

extension ResourceTable {
  /// Returns an object's resource type; nil if such objects are not stored.
  fileprivate func type(of object: Value) -> ResourceType? {
    type(apiVersion: object.string("apiVersion"), kind: object.string("kind"))
  }
}

extension Value {
  /// Returns the value with the fields of `other` merged in, recursively for maps.
  fileprivate func merging(_ other: Value) -> Value {
    guard case .object(var object) = self, case .object(let others) = other else { return other }
    for member in others.members {
      object[member.name] = object[member.name]?.merging(member.value) ?? member.value
    }
    return .object(object)
  }
}
