internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The strategy for events, which the core group and `events.k8s.io` serve from the same storage.
struct EventStrategy: SelectorStrategy, RequestStrategy {
  typealias Object = Event

  static let kinds = ["/Event", "events.k8s.io/Event"]
  static let traits = KindTraits {
    $0.allowsCreateOnUpdate = true
    $0.isGarbageCollected = false
    $0.errorGroup = ""
    // Only `events.k8s.io` has the usual rules for names and finalizers.
    $0.nameRule = .pathSegment
    $0.finalizerDomains = .optional
  }

  func validatesMetadataLast(in apiVersion: ByteString) -> Bool { apiVersion == "v1" }

  /// Through `events.k8s.io`, an update can change only the series. Errors use the field names of the core group.
  func validateUpdate(from old: Event, to new: Event, _ checker: inout RuleChecker) {
    guard new.apiVersion == "events.k8s.io/v1" else { return }
    let (old, new) = (old.as(EventsV1Event.self), new.as(EventsV1Event.self))
    let fields: KeyValuePairs<PartialKeyPath<EventsV1Event>, AnyKeyPath?> = [
      \.regarding: \Event.involvedObject, \.note: \Event.message, \.deprecatedSource: \Event.source,
      \.deprecatedCount: \Event.count, \.deprecatedFirstTimestamp: \Event.firstTimestamp,
      \.deprecatedLastTimestamp: \Event.lastTimestamp, \.reason: nil, \.type: nil, \.eventTime: nil,
      \.action: nil, \.related: nil, \.reportingController: nil, \.reportingInstance: nil,
    ]
    for (field, name) in fields where !Value.isMissing(old[field]) || !Value.isMissing(new[field]) {
      checker.immutable(name ?? field, from: old[field], to: new[field])
    }
  }

  /// The paths are those of the core group, in which all events are stored.
  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    let isCore = apiVersion == "v1"
    let subject: AnyKeyPath = isCore ? \Event.involvedObject : \EventsV1Event.regarding
    let controller: AnyKeyPath =
      isCore ? \Event.reportingComponent : \EventsV1Event.reportingController
    let members: [PartialKeyPath<ObjectReference>] = [
      \.apiVersion, \.fieldPath, \.kind, \.name, \.namespace, \.resourceVersion, \.uid,
    ]
    var fields = selectable(\.reason, \.type)
    for member in members {
      fields["\(subject).\(member)"] = SelectableField(paths: [
        (\Event.involvedObject).fieldNames + member.fieldNames
      ])
    }
    fields[controller.fieldPath] = SelectableField(\Event.reportingComponent)
    fields["\(\Event.source)"] = SelectableField(\Event.source.component, \Event.reportingComponent)
    return fields
  }

  static let typeRules: [TypeRule] = [
    .check(Event.self) {
      $0.checkEventOrigin($1, $1.involvedObject, \.reportingComponent, $1.message)
    },
    .check(EventsV1Event.self) { $0.checkEvent($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkEvent(_ event: EventsV1Event) {
    checkEventOrigin(event, event.regarding, \.reportingController, event.note)
    if isNew { check(\.metadata.name, of: event, .subdomain) }
    each(\.metadata.finalizers, of: event) { $0.checkQualifiedFinalizer($2, at: "") }
    ifSet(\.series, of: event) { checker, series in
      if series.count < 2 { checker.invalid(\EventSeries.count, "", ["should be at least 2"]) }
      checker.require(\.lastObservedTime, of: series)
    }
    guard isNew else { return }
    require(\.eventTime, of: event)
    if event.type != "Normal", event.type != "Warning" {
      invalid(\Event.type, "", ["has invalid value: \(event.type)"])
    }
    let deprecated: KeyValuePairs<PartialKeyPath<Event>, Bool> = [
      \.firstTimestamp: event.deprecatedFirstTimestamp != nil,
      \.lastTimestamp: event.deprecatedLastTimestamp != nil,
      \.count: event.deprecatedCount != 0, \.source: !event.deprecatedSource.isEmpty,
    ]
    for (field, isSet) in deprecated where isSet { invalid(field, "", ["needs to be unset"]) }
  }

  /// Validates who reports an event and about what. The arguments are the fields that the API groups name differently.
  fileprivate mutating func checkEventOrigin<View: ObjectView>(
    _ view: View, _ subject: ObjectReference, _ controller: PartialKeyPath<View>,
    _ message: ByteString
  ) {
    let event = view.as(Event.self)
    let (own, namespace) = (event.metadata.namespace, subject.namespace)
    // Clients that set `eventTime` follow newer conventions.
    let isModern = event.eventTime != nil
    let isMatching =
      namespace.isEmpty
      ? own == "default" || isModern && own == "kube-system" : isModern || namespace == own
    if !isMatching {
      invalid(\Event.involvedObject.namespace, .string(namespace), "does not match event.namespace")
    }
    guard isModern else { return }
    checkMembers(of: view, [controller: .present, controller: .qualifiedName])
    for field in [\Event.reportingInstance, \.action, \.reason] {
      require(field, of: event)
      if event.string(field).utf8.count > 128 {
        invalid(field, "", ["can have at most 128 characters"])
      }
    }
    if message.utf8.count > 1_024 {
      invalid(\Event.message, "", ["can have at most 1024 characters"])
    }
  }
}

extension EventStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<Event>] = [
    "Last Seen": { event, context in EventTimes(event.raw).last(context) },
    "First Seen": { event, context in EventTimes(event.raw).first(context) },
    "Count": { event, _ in ByteString(EventTimes(event.raw).count) },
    "Type": { event, _ in event.type },
    "Reason": { event, _ in event.reason },
    "Object": { event, _ in
      let (kind, name) = (event.subject.kind.lowercased(), event.subject.name)
      return name.isEmpty ? kind : "\(kind)/\(name)"
    },
    "Subobject": { event, _ in event.subject.fieldPath },
    "Source": { event, _ in Cells.source(ofEvent: event.raw) },
    "Message": { event, _ in Cells.message(ofEvent: event.raw) },
  ]
}

// Cells accept the field names of both the core group and `events.k8s.io`.
extension Event {
  fileprivate var subject: ObjectReference {
    involvedObject.isPresent ? involvedObject : EventsV1Event(raw).regarding
  }
}

extension Cells {
  public static func message(ofEvent event: Value) -> ByteString {
    text(Event(event).message, or: EventsV1Event(event).note).trimmed
  }

  public static func source(ofEvent event: Value) -> ByteString {
    let (core, grouped) = (Event(event), EventsV1Event(event))
    let source = core.source.isPresent ? core.source : grouped.deprecatedSource
    let names = [
      text(source.component, or: text(core.reportingComponent, or: grouped.reportingController)),
      text(source.host, or: core.reportingInstance),
    ]
    return names.filter { !$0.isEmpty }.joined(separator: ", ")
  }
}

/// The timestamps and the count of an event, which the API versions keep in different fields.
public struct EventTimes {
  let firstTime: ByteString?
  public let lastTime: Value?
  public let count: Int64

  public init(_ event: Value) {
    func time(_ times: ByteString?...) -> ByteString? {
      times.compactMap(\.self).first { !$0.isEmpty }
    }
    let (core, grouped) = (Event(event), EventsV1Event(event))
    firstTime = time(core.firstTimestamp, grouped.deprecatedFirstTimestamp, core.eventTime)
    if let series = core.series {
      (lastTime, count) = (series.lastObservedTime?.raw, series.count)
    } else {
      lastTime = time(core.lastTimestamp, grouped.deprecatedLastTimestamp, firstTime)?.raw
      count = [core.count, grouped.deprecatedCount].first { $0 != 0 } ?? 1
    }
  }

  public func first(_ context: CellContext) -> ByteString { context.age(firstTime) }

  public func last(_ context: CellContext) -> ByteString { context.age(lastTime?.string) }
}
