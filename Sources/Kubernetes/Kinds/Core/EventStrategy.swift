internal import APIMachinery
public import Documents

/// The strategy for events, which the core group and `events.k8s.io` serve from the same storage.
struct EventStrategy: ResourceStrategy {
  var kinds: [String] { ["/Event", "events.k8s.io/Event"] }
  var allowsCreateOnUpdate: Bool { true }
  var cells: [String: Cell] { Cells.eventCells }
  var isGarbageCollected: Bool { false }
  var errorGroup: String? { "" }

  func selectableFields(in apiVersion: String) -> [String: SelectableField]? {
    apiVersion == "v1"
      ? eventFields(object: "involvedObject", controller: "reportingComponent")
      : eventFields(object: "regarding", controller: "reportingController")
  }

  var typeRules: TypeChecks {
    [
      "core.v1.Event": { $0.checkCoreEvent($1) },
      "events.v1.Event": { $0.checkEvent($1) },
    ]
  }

  /// Returns the selectable fields. The paths are those of the core group, in which all events are stored.
  private func eventFields(object: String, controller: String) -> [String: SelectableField] {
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
  mutating func checkCoreEvent(_ event: Value) {
    checkSubject(event, "involvedObject")
  }

  mutating func checkEvent(_ event: Value) {
    if event["eventTime"] == nil { required("eventTime") }
    let controller = event["reportingController"]?.string ?? ""
    if controller.isEmpty { required("reportingController") }
    invalid("reportingController", controller, NameRules.errorMessages(qualifiedName: controller))
    for field in ["reportingInstance", "action", "reason"] where Value.isMissing(event[field]) {
      required(field)
    }
    if event["type"] != "Normal", event["type"] != "Warning" {
      invalid("type", "", ["has invalid value: \(event["type"]?.string ?? "")"])
    }
    checkSubject(event, "regarding")
  }

  /// Checks that an event is in its object's namespace, or in `default` or `kube-system` if the object has none.
  private mutating func checkSubject(_ event: Value, _ field: String) {
    let own = event[path: "metadata", "namespace"]?.string ?? ""
    let namespace = event[path: field, "namespace"]
    if Value.isMissing(namespace) {
      if own != "default", own != "kube-system" {
        invalid("\(field).namespace", "", ["does not match event.namespace"])
      }
    } else if namespace?.string != own {
      invalid("\(field).namespace", namespace, "does not match event.namespace")
    }
  }
}

extension Cells {
  /// The table cells of events. They accept the field names of both the core group and `events.k8s.io`.
  fileprivate static let eventCells: [String: Cell] = [
    "Last Seen": { object, context in EventTimes(object).last(context) },
    "First Seen": { object, context in EventTimes(object).first(context) },
    "Count": { object, _ in String(EventTimes(object).count) },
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

  public static func message(ofEvent event: Value) -> String {
    let text = event.string("message", or: event.string("note"))
    let isSpace: (Character) -> Bool = { $0.isWhitespace }
    return String(text.drop(while: isSpace).reversed().drop(while: isSpace).reversed())
  }

  public static func source(ofEvent event: Value) -> String {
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
    func time(_ names: String...) -> Value? {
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

  public func first(_ context: CellContext) -> String { context.age(firstTime) }

  public func last(_ context: CellContext) -> String { context.age(lastTime) }
}
