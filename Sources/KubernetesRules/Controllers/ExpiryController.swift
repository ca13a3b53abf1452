internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Deletes the objects of one kind when they expire.
protocol ExpiryController: ObjectController {
  static var type: ResourceType { get }

  static var policy: WriteOptions.PropagationPolicy { get }

  /// Returns when an object expires, in seconds since 1970; nil if it currently has no expiry.
  func expiry(of object: Value) -> Int64?
}

extension ExpiryController {
  func watches(_ type: ResourceType) -> Bool { type.storagePath == Self.type.storagePath }

  func isAffected(by object: ObservedObject) -> Bool { object.record != nil }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    guard let record = object.record, let object = StoredValue(record.value).object,
      let end = expiry(of: object)
    else { return }
    queue.add(record.key, at: end)
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    // The object may have been updated since it was queued, and expire later.
    guard let record = try view.record(key), let object = StoredValue(record.value).object,
      object.metadata[\.deletionTimestamp] == nil, let end = expiry(of: object)
    else { return }
    if end > pass.stamp.seconds {
      pass.requeue(after: end - pass.stamp.seconds)
    } else {
      pass.delete(record, Self.type, Self.policy)
    }
  }
}

/// Deletes events when their lifetime has passed since their last change.
struct EventExpiry: ExpiryController {
  static let names = ["events"]
  static let isPartOfAPIServer = true
  static let type = ResourceType.builtIn("events")
  static let policy = WriteOptions.PropagationPolicy.background

  let lifetimeSeconds: Int64

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    guard let record = object.record else { return }
    // Events are numerous, so one that was just written is not decoded until it expires.
    let end =
      object.changeSeconds.map { $0 + lifetimeSeconds }
      ?? StoredValue(record.value).object.flatMap(expiry(of:))
    if let end { queue.add(record.key, at: end) }
  }

  func expiry(of event: Value) -> Int64? {
    let event = Event(event)
    var times = [
      event.metadata.creationTimestamp, event.firstTimestamp, event.lastTimestamp,
      event.eventTime, event.series?.lastObservedTime,
    ]
    // Include the times in `managedFields`, which record any other update.
    times += event.metadata.managedFields.map(\.time)
    return times.compactMap { $0.flatMap(Timestamp.seconds) }.max()
      .map { $0 &+ lifetimeSeconds }
  }
}

/// Deletes finished Jobs after their `ttlSecondsAfterFinished`.
struct FinishedJobExpiry: ExpiryController {
  static let names = ["ttl-after-finished", "ttl-after-finished-controller"]
  static let type = ResourceType.builtIn("jobs")
  static let policy = WriteOptions.PropagationPolicy.foreground

  func expiry(of job: Value) -> Int64? {
    guard let lifetime = Job(job).spec[\.ttlSecondsAfterFinished]?.integerValue else {
      return nil
    }
    let end = Job(job).status.conditions.first {
      ["Complete", "Failed"].contains($0.type) && $0.status == "True"
    }
    // A stored JSON value can exceed the field's 32 bits, which would overflow the expiry time.
    return end?.lastTransitionTime.flatMap(Timestamp.seconds)
      .map { $0 + Int64(Int32(clamping: lifetime)) }
  }
}
