internal import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization
public import KeelsonStoredObjects

/// Renders an object in the format of `kubectl describe`.
public struct ObjectDescription {
  let context: CellContext
  var text = DescriptionText()

  /// Creates a renderer that shows ages relative to `now`, in seconds since 1970.
  public init(now: Int64) { context = CellContext(now: now, isWide: true) }

  /// Describes an object and its events, which may be in any order.
  public mutating func describe(_ object: StoredObject, events: [Value]) -> ByteString {
    text = DescriptionText()
    guard let value = object.stored.object else {
      text.pair("Name", object.name)
      if let namespace = object.namespace { text.pair("Namespace", namespace) }
      text.pair("Stored As", "\(object.stored.name), \(object.byteCount) bytes")
      return text.text
    }
    switch object.type {
    case .pods: describePod(value)
    case .nodes: describeNode(value)
    case .services: describeService(value)
    case .deployments: describeDeployment(value)
    case .configMaps: describeData(value, showsText: true)
    case .secrets: describeData(value, showsText: false)
    default: describeAny(value)
    }
    describe(events: events)
    return text.text
  }

  mutating func describeIdentity(
    _ value: Value, _ between: (inout DescriptionText) -> Void = { _ in }
  ) {
    text.pair("Name", value.string("metadata", "name"))
    text.pair("Namespace", ifSet: value.string("metadata", "namespace"))
    between(&text)
    text.pairs("Labels", Self.entries(value[path: "metadata", "labels"], "="))
    text.pairs(
      "Annotations",
      Self.entries(value[path: "metadata", "annotations"], ": ").filter {
        // Omit the last-applied annotation, which repeats the whole object.
        !$0.hasPrefix("kubectl.kubernetes.io/last-applied-configuration")
      })
  }

  /// Returns one line per entry of a string map.
  static func entries(_ map: Value?, _ separator: ByteString) -> [ByteString] {
    (map?.object?.members ?? []).map { "\($0.name)\(separator)\(GoText.text($0.value))" }
  }

  private mutating func describeAny(_ value: Value) {
    describeIdentity(value)
    text.pair("API Version", value.string("apiVersion"))
    text.pair("Kind", value.string("kind"))
    for member in value.object?.members ?? [] {
      if ["apiVersion", "kind"].contains(member.name) { continue }
      if member.name == "metadata", case .object(var metadata) = member.value {
        for name in ["name", "namespace", "labels", "annotations", "managedFields"] {
          metadata[name] = nil
        }
        describe("metadata", .object(metadata), indent: 0)
      } else {
        describe(member.name, member.value, indent: 0)
      }
    }
  }

  private mutating func describe(_ name: ByteString, _ value: Value, indent: Int) {
    switch value {
    case .object(let object):
      text.line("\(Self.label(name)):", indent: indent)
      for member in object.members { describe(member.name, member.value, indent: indent + 1) }
    case .array(let elements):
      text.line("\(Self.label(name)):", indent: indent)
      for element in elements {
        if case .object(let object) = element {
          for member in object.members { describe(member.name, member.value, indent: indent + 1) }
        } else {
          text.line(GoText.text(element), indent: indent + 1)
        }
      }
    default:
      text.pairs(Self.label(name), GoText.text(value).parts(separatedBy: "\n"), indent: indent)
    }
  }

  /// Turns a field name into a label: `podCIDRs` becomes `Pod CIDRs`, and `uid` becomes `UID`.
  static func label(_ name: ByteString) -> ByteString {
    // Names with other characters than letters and hyphens are user-defined keys, and stay unchanged.
    guard name.utf8.allSatisfy({ $0 == 0x2d || (0x61...0x7a).contains($0 | 0x20) }) else {
      return name
    }
    var words = [""]
    let letters = Array(name)
    for (index, letter) in letters.enumerated() {
      let isStart =
        letter.properties.isUppercase && index > 0
        && (!letters[index - 1].properties.isUppercase
          || (index + 1 < letters.count && letters[index + 1].properties.isLowercase
            && letters[index + 1] != "s"))
      if isStart { words.append("") }
      words[words.count - 1].append(letter)
    }
    let acronyms: Set<ByteString> = ["API", "URL", "UID", "OSB", "GUID", "IP", "CIDR", "TLS", "OS"]
    return words.map { word in
      let upper = word.uppercased()
      if acronyms.contains(upper) { return upper }
      return (word.first.map { ByteString($0).uppercased() } ?? "") + word.dropFirst()
    }.joined(separator: " ")
  }

  private mutating func describeData(_ value: Value, showsText: Bool) {
    describeIdentity(value)
    if !showsText { text.pair("Type", value.string("type", or: "Opaque")) }
    text.line("")
    text.line("Data")
    text.line("====")
    for member in value["data"]?.object?.members ?? [] {
      if showsText {
        text.line("\(member.name):")
        text.line("----")
        for line in GoText.text(member.value).parts(separatedBy: "\n") { text.line(line) }
        text.line("")
      } else {
        text.pair(member.name, Self.byteCount(member.value.string ?? ""))
      }
    }
    let binary = value["binaryData"]?.object?.members ?? []
    if !binary.isEmpty { text.line("BinaryData") }
    if !binary.isEmpty { text.line("====") }
    for member in binary { text.pair(member.name, Self.byteCount(member.value.string ?? "")) }
  }

  /// Formats the decoded length of a base64 string.
  private static func byteCount(_ text: ByteString) -> ByteString {
    let padding = text.reversed().prefix { $0 == "=" }.count
    return "\(max(0, text.utf8.count / 4 * 3 - padding)) bytes"
  }

  mutating func describeConditions(_ value: Value, details: Bool) {
    let conditions = value.list("status", "conditions")
    if conditions.isEmpty { return }
    text.line("Conditions:")
    let fields =
      ["type", "status"] + (details ? ["lastTransitionTime", "reason", "message"] : ["reason"])
    let rows = conditions.map { condition in fields.map { condition.string($0) } }
    text.table(fields.map { $0.prefix(1).uppercased() + $0.dropFirst() }, rows, indent: 1)
  }

  private mutating func describe(events: [Value]) {
    if events.isEmpty { return text.pair("Events", Cells.none) }
    func last(_ event: Value) -> Int64 {
      EventTimes(event).lastTime?.string.flatMap(Timestamp.seconds) ?? .min
    }
    text.line("Events:")
    text.table(
      ["Type", "Reason", "Age", "From", "Message"],
      events.sorted { last($0) < last($1) }.map { event in
        let times = EventTimes(event)
        let age =
          times.count > 1
          ? "\(times.last(context)) (x\(times.count) over \(times.first(context)))"
          : times.last(context)
        return [
          event.string("type"), event.string("reason"), age, Cells.source(ofEvent: event),
          Cells.message(ofEvent: event),
        ]
      }, indent: 1)
  }
}
