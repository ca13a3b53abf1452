internal import APIMachinery
public import Documents
public import Primitives

/// The strategy for events, which the core group and `events.k8s.io` serve from the same storage.
struct EventStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/Event", "events.k8s.io/Event"] }
  var allowsCreateOnUpdate: Bool { true }
  var cells: [ByteString: Cell] { Cells.eventCells }
  var isGarbageCollected: Bool { false }
  var errorGroup: ByteString? { "" }
  /// Only `events.k8s.io` has the usual rules for names and finalizers.
  var nameRule: NameRules.Rule { .pathSegment }
  var finalizerDomains: FinalizerDomains { .optional }
  func validatesMetadataLast(in apiVersion: ByteString) -> Bool { apiVersion == "v1" }

  /// Through `events.k8s.io`, an update can change only the series. Errors use the field names of the core group.
  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    guard new["apiVersion"] == "events.k8s.io/v1" else { return [] }
    let renamed: KeyValuePairs = [
      "involvedObject": "regarding", "message": "note", "source": "deprecatedSource",
      "count": "deprecatedCount",
      "firstTimestamp": "deprecatedFirstTimestamp", "lastTimestamp": "deprecatedLastTimestamp",
    ]
    let unchanged = [
      "reason", "type", "eventTime", "action", "related", "reportingController",
      "reportingInstance",
    ]
    return RuleChecker.collect(new) { checker in
      for (name, field) in Array(renamed) + unchanged.map({ (key: $0, value: $0) })
      where !Value.isMissing(old[field]) || !Value.isMissing(new[field]) {
        checker.immutable(name, from: old[field], to: new[field])
      }
    }
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    apiVersion == "v1"
      ? eventFields(object: "involvedObject", controller: "reportingComponent")
      : eventFields(object: "regarding", controller: "reportingController")
  }

  var typeChecks: TypeChecks {
    [
      "core.v1.Event": {
        $0.checkEventOrigin($1, "involvedObject", "reportingComponent", "message")
      },
      "events.v1.Event": { $0.checkEvent($1) },
    ]
  }

  /// Returns the selectable fields. The paths are those of the core group, in which all events are stored.
  private func eventFields(object: ByteString, controller: ByteString) -> [ByteString:
    SelectableField]
  {
    var fields = selectable("reason", "type")
    for name in [
      "apiVersion", "fieldPath", "kind", "name", "namespace", "resourceVersion", "uid",
    ] {
      fields["\(object).\(name)"] = SelectableField(paths: [["involvedObject", name]])
    }
    fields[controller] = SelectableField(paths: [["reportingComponent"]])
    fields["source"] = SelectableField(paths: [["source", "component"], ["reportingComponent"]])
    return fields
  }
}

extension RuleChecker {
  fileprivate mutating func checkEvent(_ event: Value) {
    checkEventOrigin(event, "regarding", "reportingController", "note")
    if isNew { check(event[path: "metadata", "name"], .subdomain, at: "metadata.name") }
    each("metadata.finalizers", in: event.list("metadata", "finalizers")) {
      $0.checkQualifiedFinalizer($1.string ?? "", at: "")
    }
    if let series = event["series"] {
      if series.number("count") < 2 { invalid("series.count", "", ["should be at least 2"]) }
      check(series["lastObservedTime"], .present, at: "series.lastObservedTime")
    }
    guard isNew else { return }
    require(strings: "eventTime", of: event)
    if event["type"] != "Normal", event["type"] != "Warning" {
      invalid("type", "", ["has invalid value: \(event.string("type"))"])
    }
    let deprecated: KeyValuePairs = [
      "firstTimestamp": event["deprecatedFirstTimestamp"] != nil,
      "lastTimestamp": event["deprecatedLastTimestamp"] != nil,
      "count": event.number("deprecatedCount") != 0,
      "source": event["deprecatedSource"]?.object?.isEmpty == false,
    ]
    for (field, isSet) in deprecated where isSet { invalid(field, "", ["needs to be unset"]) }
  }

  /// Validates who reports an event and about what. The arguments are the field names of the event's API group.
  fileprivate mutating func checkEventOrigin(
    _ event: Value, _ subject: ByteString, _ controller: ByteString, _ message: ByteString
  ) {
    let own = event.string("metadata", "namespace")
    let namespace = event.string(subject, "namespace")
    // Clients that set `eventTime` follow newer conventions.
    let isModern = event["eventTime"] != nil
    let isMatching =
      namespace.isEmpty
      ? own == "default" || isModern && own == "kube-system" : isModern || namespace == own
    if !isMatching {
      invalid("involvedObject.namespace", .string(namespace), "does not match event.namespace")
    }
    guard isModern else { return }
    check(event[controller], .present, at: controller)
    check(event[controller], .qualifiedName, at: controller)
    for field in ["reportingInstance", "action", "reason"] {
      check(event[field], .present, at: field)
      if event.string(field).utf8.count > 128 {
        invalid(field, "", ["can have at most 128 characters"])
      }
    }
    if event.string(message).utf8.count > 1_024 {
      invalid("message", "", ["can have at most 1024 characters"])
    }
  }
}

extension Cells {
  /// The table cells of events. They accept the field names of both the core group and `events.k8s.io`.
  fileprivate static let eventCells: [ByteString: Cell] = [
    "Last Seen": { object, context in EventTimes(object).last(context) },
    "First Seen": { object, context in EventTimes(object).first(context) },
    "Count": { object, _ in ByteString(EventTimes(object).count) },
    "Type": { object, _ in object.string("type") },
    "Reason": { object, _ in object.string("reason") },
    "Object": { object, _ in
      let target = object["involvedObject"] ?? object["regarding"]
      let kind = target?.string("kind").lowercased() ?? ""
      let name = target?.string("name") ?? ""
      return name.isEmpty ? kind : "\(kind)/\(name)"
    },
    "Subobject": { object, _ in
      (object["involvedObject"] ?? object["regarding"])?.string("fieldPath") ?? ""
    },
    "Source": { object, _ in source(ofEvent: object) },
    "Message": { object, _ in message(ofEvent: object) },
  ]

  public static func message(ofEvent event: Value) -> ByteString {
    let text = event.string("message", or: event.string("note"))
    let isSpace: (Unicode.Scalar) -> Bool = { $0.isWhitespace }
    return ByteString(text.drop(while: isSpace).reversed().drop(while: isSpace).reversed())
  }

  public static func source(ofEvent event: Value) -> ByteString {
    let source = event["source"] ?? event["deprecatedSource"]
    let component = source?.string("component") ?? ""
    let host = source?.string("host") ?? ""
    let names = [
      component.isEmpty
        ? event.string("reportingComponent", or: event.string("reportingController")) : component,
      host.isEmpty ? event.string("reportingInstance") : host,
    ]
    return names.filter { !$0.isEmpty }.joined(separator: ", ")
  }
}

/// The timestamps and the count of an event, which the API versions keep in different fields.
public struct EventTimes {
  let firstTime: Value?
  public let lastTime: Value?
  public let count: Int64

  public init(_ event: Value) {
    func time(_ names: ByteString...) -> Value? {
      names.lazy.compactMap { event[$0] }.first { $0 != .null && $0 != "" }
    }
    firstTime = time("firstTimestamp", "deprecatedFirstTimestamp", "eventTime")
    let series = event["series"] ?? .null
    if series != .null {
      lastTime = series["lastObservedTime"]
      count = series.number("count")
    } else {
      lastTime = time("lastTimestamp", "deprecatedLastTimestamp") ?? firstTime
      let counted = event.number("count", or: event.number("deprecatedCount"))
      count = counted == 0 ? 1 : counted
    }
  }

  public func first(_ context: CellContext) -> ByteString { context.age(firstTime) }

  public func last(_ context: CellContext) -> ByteString { context.age(lastTime) }
}
