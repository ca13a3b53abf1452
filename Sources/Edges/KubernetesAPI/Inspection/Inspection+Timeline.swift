internal import APIMachinery
internal import Authorization
internal import Documents
internal import MVCC
internal import Manifests
internal import Member
internal import Primitives
internal import Requests

extension Inspection {
  /// History can only be read forwards, so the timeline goes back in windows of this many revisions.
  private static let window: Int64 = 32

  /// Returns the transactions between `after` and `before`, newest first, with the changes of those
  /// objects that the user may list.
  func timeline() throws(APIError) -> Value {
    if let type { try authorize("list", type, in: namespace) }
    let (newest, compacted) = (try newestRevision(), context.member.store.compactedRevision)
    let floor = max(try revision("after") ?? .zero, compacted)

    var (items, last) = ([Value](), newest)
    while last > floor,
      last == newest || hasTimeLeft && items.count < KubernetesLimits.inspectionItems
    {
      let below = max(floor, Revision(last.rawValue - Self.window))
      items += try entries(from: below.next, through: last).reversed()
      last = below
    }
    return Value.object([
      "compactedRevision": .integer(compacted.rawValue), "items": .array(items),
      "revision": .integer(newest.rawValue),
    ]).with("before", last > floor ? .integer(last.next.rawValue) : nil)
  }

  private func entries(from first: Revision, through last: Revision) throws(APIError) -> [Value] {
    var (entries, next) = ([Value](), first)
    while next <= last {
      let slice: WatchEventSlice?
      do throws(StoreError) {
        slice = try context.member.store.historyEvents(
          from: next, through: last, maxEvents: 1, longest: KubernetesLimits.inspectedChanges)
      } catch { throw APIError(reading: error) }

      if let slice {
        if let entry = entry(slice.events) { entries.append(entry) }
      } else {
        entries.append(stamp(next).with("changes", .array([])).with("tooLarge", true))
      }
      next = max(next, slice?.through ?? next).next
    }
    return entries
  }

  /// Describes one transaction, or returns nil if it has nothing to show.
  private func entry(_ events: [WatchEvent]) -> Value? {
    let showsAll = query.flag("all") == true
    var (changes, count, applySet) = ([Value](), Int64(0), Value?.none)
    for event in events {
      let key = event.record.key
      if key.starts(with: ApplySetKeys.prefix) {
        applySet = applySet ?? self.applySet(event.record)
      }
      guard let type = table.type(ofKey: key), let identity = type.identity(ofKey: key),
        self.type.map({ $0.storagePath == type.storagePath })
          ?? (showsAll || !ObjectChange.isRoutine(type)),
        namespace == nil || identity.namespace == namespace, mayList(type, in: identity.namespace)
      else { continue }

      if changes.count < KubernetesLimits.inspectionItems {
        let action = action(event, type)
        if action == "status", !showsAll { continue }
        changes.append(Self.reference(type, identity).with("action", action))
      }
      count += 1
    }
    guard count > 0, let revision = events.first?.revision.main else { return nil }
    return stamp(revision).with("changes", .array(changes)).with("count", .integer(count)).with(
      "applySet", applySet)
  }

  private func action(_ event: WatchEvent, _ type: ResourceType) -> Value {
    if event.record.isTombstone { return "deleted" }
    if event.record.version == 1 { return "created" }
    guard let before = event.previous.flatMap(object), let after = object(event.record) else {
      return "modified"
    }
    return ObjectChange(type, from: before, to: after).isStatusUpdate ? "status" : "modified"
  }

  /// Returns the new version in the index of an apply set, if the user may get the set's parent.
  private func applySet(_ record: Record) -> Value? {
    let parent = ApplySetKeys.parent(of: record.key)
    guard record.key.suffix(6).elementsEqual("/index".utf8), let type = table.type(ofKey: parent),
      let identity = type.identity(ofKey: parent),
      namespace == nil || identity.namespace == namespace,
      (try? authorize("get", type, in: identity.namespace, name: identity.name)) != nil,
      let version = object(record)?.list("versions").last
    else { return nil }
    return ApplySetHistory.Version(version).value.with("name", .string(identity.name))
  }
}
