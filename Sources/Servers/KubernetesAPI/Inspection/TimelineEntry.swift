internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonOperations
internal import KeelsonPrimitives

/// What the timeline does with the work of controllers: the values of the parameter `controllers`.
enum ControllerWork: String {
  /// It is listed, with `byController`.
  case mark
  /// It is left out, and each page says how much.
  case count
}

/// One transaction of the timeline, with the changes that the request selects.
struct TimelineEntry {
  struct Change {
    let type: ResourceType
    let identity: (namespace: ByteString?, name: ByteString)
    let revision: Revision
    let action: Value
    private(set) var isControllerWork = false
    private(set) var isDeletion = false
    var traits: WriteTraits?

    var key: Bytes { type.key(namespace: identity.namespace, name: identity.name) }

    mutating func classify(as write: PastWrite) {
      isControllerWork = write.isControllerWork
      isDeletion = write.kind == .deletion
    }
  }

  /// The revision, the time, the author, and the version of an apply set.
  let stamp: Value
  var changes: [Change]

  var revision: Revision { Revision(stamp.number("revision")) }
}

/// The items of one response of the timeline, newest first.
struct TimelinePage {
  private let controllers: ControllerWork?
  /// The number of changes after which an item only counts them.
  private let listedMax: Int
  private(set) var items: [Value] = []
  private(set) var listedChanges = 0
  private var controllerChanges: Int64 = 0

  init(controllers: ControllerWork?, listedMax: Int) {
    self.controllers = controllers
    self.listedMax = listedMax
  }

  var value: Value {
    Value.object(["items": .array(items)])
      .with("controllerChanges", controllers == nil ? nil : .integer(controllerChanges))
  }

  mutating func append(_ entry: TimelineEntry) {
    controllerChanges += Int64(entry.changes.count(where: \.isControllerWork))
    let shown = entry.changes.filter { controllers != .count || !$0.isControllerWork }
    if shown.isEmpty { return }

    let listed = shown.prefix(listedMax).map(describe)
    listedChanges += listed.count
    items.append(
      entry.stamp.with("changes", .array(listed)).with("count", .integer(Int64(shown.count))))
  }

  mutating func appendTooLarge(_ stamp: Value) {
    items.append(stamp.with("changes", .array([])).with("tooLarge", true))
  }

  private func describe(_ change: TimelineEntry.Change) -> Value {
    // A controller removes an object that has finalizers, so the user's write must say "deleted".
    let action = controllers == .count && change.isDeletion ? "deleted" : change.action
    return Inspection.reference(change.type, change.identity).with("action", action)
      .with("revision", .integer(change.revision.rawValue))
      .with("byController", change.isControllerWork ? true : nil)
      .with("traits", change.traits?.value)
  }
}
