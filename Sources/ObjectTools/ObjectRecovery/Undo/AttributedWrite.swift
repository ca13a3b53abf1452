internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonOperations
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// A write of a log, and who is behind it. It keeps no decoded state, which is several times as large
/// as a stored one.
struct AttributedWrite {
  /// The request of a person, or of a tool of theirs.
  struct Request {
    var key: Bytes
    var revision: Revision
    var author: ChangeAuthor?
    /// The index of its own write among all.
    var index: Int
  }

  enum Cause {
    case person(Request)
    case controller
    /// Nothing shows that it is a person's. It is undone only if the selection names its object or
    /// its author.
    case program(Request)
    /// A person has written a status, or to a terminating object. Neither is undone by itself.
    case irreversible(Request)
    /// It follows from the deletion of an object, which began before the log.
    case earlierDeletion(of: Bytes)
  }

  var entry: WriteLog.Entry
  var old: StoredRecord?
  let type: ResourceType
  let kind: PastWrite.Kind
  /// Whether the selection includes its object, before the write or after it.
  let isOfSelectedObject: Bool
  /// Whether it is a write of the selected operation, if there is one.
  let isOfSelectedOperation: Bool
  /// A deletion that follows from another one has the cause of that one.
  let cause: Cause

  /// Cost: it decodes both states.
  var change: PastWrite { PastWrite(type, from: old, to: entry.state, by: entry.author) }
  var key: Bytes { entry.record.key }
  var request: Request? { if case .person(let request) = cause { request } else { nil } }
  /// Whether a person has deleted another object, and Kubernetes has therefore deleted this one.
  var isConsequence: Bool {
    switch cause {
    case .person(let request), .program(let request): request.key != key
    case .controller, .irreversible, .earlierDeletion: false
    }
  }

  /// The object after the write, or before its removal.
  var object: PastObject { PastObject(entry.state ?? old ?? entry.record, of: type) }
}

extension WriteLog {
  /// Replays the log beside a forecast, which tells the deletions that follow from others.
  func attributed(_ table: ResourceTable, _ selection: WriteSelection = WriteSelection())
    -> [AttributedWrite]
  {
    var replay = Replay(initial: initial.filter { !isDerived($0.key) }, table, selection)
    var rest = entries.filter { !isDerived($0.record.key) }[...]
    while let first = rest.first {
      let transaction = rest.prefix {
        first.isInferred || !$0.isInferred && $0.record.modRevision == first.record.modRevision
      }
      rest = rest.dropFirst(transaction.count)
      replay.take(transaction)
    }
    return replay.writes
  }
}

private struct Replay {
  private(set) var writes: [AttributedWrite] = []
  private let table: ResourceTable
  private let selection: WriteSelection
  private var states: [Bytes: StoredRecord]
  private var forecast: Forecast
  /// The cause of the last deletion at each key.
  private var causes: [Bytes: AttributedWrite.Cause] = [:]
  /// The UID that each key has lost last.
  private var deletedUIDs: [Bytes: ByteString] = [:]

  init(initial: [Bytes: StoredRecord], _ table: ResourceTable, _ selection: WriteSelection) {
    self.table = table
    self.selection = selection
    states = initial
    var graph = DependencyGraph(table)
    for record in initial.values {
      graph.insert(record)
    }
    forecast = graph.forecast()
  }

  mutating func take(_ transaction: ArraySlice<WriteLog.Entry>) {
    var ordered = Array(transaction)
    // A transaction has no order, so what an object depends on is taken to go first.
    if ordered.count > 1 {
      let depths = ordered.map {
        forecast.graph.ancestors(of: [$0.record.key]) { _, _ in true }.count
      }
      ordered = zip(ordered, depths).sorted { $0.1 < $1.1 }.map(\.0)
    }
    for entry in ordered {
      take(entry)
    }
  }

  private mutating func take(_ entry: WriteLog.Entry) {
    let key = entry.record.key
    guard let type = table.type(ofKey: key), type.identity(ofKey: key) != nil else { return }
    let old = states[key]
    let change = PastWrite(type, from: old, to: entry.state, by: entry.author)
    states[key] = entry.state

    let request = AttributedWrite.Request(
      key: key, revision: entry.record.modRevision, author: entry.author, index: writes.count)
    let writer = change.writer
    var cause: AttributedWrite.Cause =
      switch writer {
      case .person where change.changesOnlyStatus || change.kind == .finalization:
        .irreversible(request)
      case .person: .person(request)
      case .unknown, .program: .program(request)
      case .controller: .controller
      }

    switch change.kind {
    case .deletion:
      if let deletion = forecast.deletion(of: key), deletion.through != nil,
        isPart(entry, by: writer, ofDeletionOf: deletion.origin)
      {
        cause = causes[deletion.origin] ?? .earlierDeletion(of: deletion.origin)
      } else {
        forecast.apply([.delete(key)])
      }
      causes[key] = cause
      deletedUIDs[key] = old?.uid

    case .creation, .modification:
      // Another object in its place ends the old one.
      if change.kind == .creation, old?.isTerminating == false {
        causes[key] = cause
      }
      forecast.apply([.write(entry.record)])

    case .finalization: break
    }
    writes.append(
      AttributedWrite(
        entry: entry, old: old, type: type, kind: change.kind,
        isOfSelectedObject: selection.includesObject(of: change),
        isOfSelectedOperation: selection.includesOrigin(
          of: change, at: request.revision, by: entry.author), cause: cause))
  }

  /// Whether the deletion of an object that was bound to go with another one is no act of its own.
  private func isPart(
    _ entry: WriteLog.Entry, by writer: PastWrite.Writer, ofDeletionOf origin: Bytes
  ) -> Bool {
    if writer == .controller { return true }
    if case .person(let request)? = causes[origin], let author = entry.author,
      ClientName.isHuman(author), author.user != request.author?.user
    {
      return false
    }
    // Only the requests of controllers can be a late part of a deletion that has been undone.
    guard let metadata = states[origin].flatMap({ ObjectMetadata($0.value) }) else { return true }
    return metadata.isDeleted || metadata.uid != deletedUIDs[origin]
  }
}
