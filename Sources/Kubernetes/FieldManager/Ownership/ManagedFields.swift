public import Documents

/// Who set which fields of an object: `metadata.managedFields`.
public struct ManagedFields {
  /// Who sets fields. Fields are booked for each such combination.
  public struct Manager: Hashable {
    var name: String
    /// Whether it says all that it wants (server-side apply), not only what it changes.
    var applies = false
    /// The version that it writes in; empty if it applies, for then it has one set for all versions.
    var apiVersion = ""
    /// The part of the object that it writes, such as `status`; empty for the object itself.
    var subresource = ""

    public init(_ name: String, applies: Bool, apiVersion: String, subresource: String) {
      self.name = name.isEmpty ? "unknown" : name
      self.applies = applies
      self.apiVersion = applies ? "" : apiVersion
      self.subresource = subresource
    }

    /// Reads whose fields an entry of the list has; nil if it does not say that.
    init?(_ entry: Value) {
      guard let operation = entry["operation"]?.text, ["Apply", "Update"].contains(operation),
        let apiVersion = entry["apiVersion"]?.text, !apiVersion.isEmpty,
        entry["fieldsType"] == "FieldsV1"
      else { return nil }
      self.init(
        entry["manager"]?.text ?? "", applies: operation == "Apply", apiVersion: apiVersion,
        subresource: entry["subresource"]?.text ?? "")
    }

    /// How conflicts name it.
    var title: String {
      var title = Value.string(name).jsonText
      if !subresource.isEmpty { title += " with subresource \"\(subresource)\"" }
      return applies ? title : "\(title) using \(apiVersion)"
    }

    /// What messages are ordered by.
    var key: [String] { [name, applies ? "Apply" : "Update", apiVersion, subresource] }
  }

  /// The fields of one manager.
  public struct Entry {
    public var manager: Manager
    /// The version that the fields are named in.
    public var apiVersion: String
    /// When it changed something last; nil if that is not known.
    public var time: String?
    public var fields: FieldSet

    public init(manager: Manager, apiVersion: String, time: String? = nil, fields: FieldSet) {
      self.manager = manager
      self.apiVersion = apiVersion
      self.time = time
      self.fields = fields
    }
  }

  /// One for each manager.
  var entries: [Entry] = []

  /// Entries of managers that do not apply; older ones are put together.
  static let updatersMax = 10
  /// The manager that has what older ones changed.
  private static let formerManager = "ancient-changes"

  /// Nobody has set anything.
  init() {}

  /// Reads what an object says; nil if it cannot be read.
  init?(_ value: Value?) {
    var indexByKey: [Manager: Int] = [:]
    for element in value?.elements ?? [] {
      guard let manager = Manager(element) else { return nil }
      let entry = Entry(
        manager: manager, apiVersion: element["apiVersion"]?.text ?? "",
        time: element["time"]?.text,
        fields: FieldSet(fieldsV1: element["fieldsV1"]?.object ?? Value.Object()))
      if let index = indexByKey[entry.manager] {
        entries[index] = entry
      } else {
        indexByKey[entry.manager] = entries.count
        entries.append(entry)
      }
    }
  }

  /// The list as an object holds it; nil if it is empty.
  var value: Value? { entries.isEmpty ? nil : Self.list(entries.map(\.value)) }

  /// Puts entries in their order: those who apply first, then the oldest.
  static func list(_ entries: [Value]) -> Value {
    if entries.count < 2 { return .array(entries) }
    func key(_ entry: Value) -> [String] {
      // "Apply" comes before "Update".
      ["operation", "time", "manager", "apiVersion", "subresource"].map { entry[$0]?.text ?? "" }
    }
    return .array(
      entries.map { (key($0), $0) }
        .sorted { $0.0.lexicographicallyPrecedes($1.0) { isOrdered($0, before: $1) } }
        .map(\.1))
  }

  /// The same without the times of changes.
  var withoutTimes: ManagedFields {
    var rest = self
    for index in rest.entries.indices { rest.entries[index].time = nil }
    return rest
  }

  /// The versions in which fields are booked.
  var versions: [String] { Set(entries.map(\.apiVersion)).sorted() }

  /// The entries of one version; nil: all.
  func entries(in apiVersion: String?) -> [Entry] {
    entries.filter { apiVersion == nil || $0.apiVersion == apiVersion }
  }

  /// The entry of a manager, or nil.
  subscript(manager: Manager) -> Entry? {
    get { entries.first { $0.manager == manager } }
    set {
      let index = entries.firstIndex { $0.manager == manager }
      switch (index, newValue) {
      case (let index?, let entry?): entries[index] = entry
      case (let index?, nil): entries.remove(at: index)
      case (nil, let entry?): entries.append(entry)
      case (nil, nil): break
      }
    }
  }

  /// Books a change: what is new or different belongs to whoever made it, and no longer to others.
  /// - Parameter otherVersions: the same change in versions that have other fields.
  mutating func record(
    _ changes: FieldComparison, otherVersions: [String: FieldComparison] = [:], by manager: Manager,
    apiVersion: String, time: String?
  ) {
    let taken = changes.modified.union(changes.added)
    take(changes, otherVersions, from: nil)
    let own = taken.subtracting(Self.unowned)
    guard !own.isEmpty else { return }
    let former = self[manager]?.fields ?? FieldSet()
    self[manager] = Entry(
      manager: manager, apiVersion: apiVersion, time: time, fields: own.union(former))
    mergeOldest()
  }

  /// Takes the fields of a change away from all managers but one.
  /// - Parameter otherVersions: the same change in versions that have other fields.
  mutating func take(
    _ changes: FieldComparison, _ otherVersions: [String: FieldComparison], from exception: Manager?
  ) {
    let (fields, others) = (changes.all, otherVersions.mapValues(\.all))
    for index in entries.indices where entries[index].manager != exception {
      entries[index].fields = entries[index].fields.subtracting(
        others[entries[index].apiVersion] ?? fields)
    }
    entries.removeAll { $0.fields.isEmpty }
  }

  /// Puts the oldest entries of managers that do not apply together, one for each version, until few are left.
  private mutating func mergeOldest() {
    let updaters = entries.filter { !$0.manager.applies }.sorted {
      ($0.time ?? "", $0.manager.name) < ($1.time ?? "", $1.manager.name)
    }
    var surplus = updaters.count - Self.updatersMax
    guard surplus > 0 else { return }
    var merged: [(apiVersion: String, entries: [Entry])] = []
    var indexByKey: [String: Int] = [:]
    for entry in updaters where surplus > 0 {
      if let index = indexByKey[entry.apiVersion] {
        merged[index].entries.append(entry)
        surplus -= 1
      } else {
        indexByKey[entry.apiVersion] = merged.count
        merged.append((entry.apiVersion, [entry]))
      }
    }
    merged.removeAll { $0.entries.count == 1 }
    let former = Set(merged.flatMap { $0.entries.map(\.manager) })
    entries.removeAll { former.contains($0.manager) }
    for (apiVersion, parts) in merged {
      let bucket = Manager(
        Self.formerManager, applies: false, apiVersion: apiVersion, subresource: "")
      self[bucket] = Entry(
        manager: bucket, apiVersion: apiVersion, time: parts.last?.time,
        fields: FieldSet.union(of: parts.map(\.fields) + [self[bucket]?.fields ?? FieldSet()]))
    }
  }

  /// Fields that nobody owns: the server sets them, or they say which object it is.
  static let unowned = FieldSet(
    paths: unownedFields.map { [$0] } + unownedMetadata.map { ["metadata", $0] })
  /// Those of the object itself, of which one has others in it that are owned.
  static let unownedFields = ["apiVersion", "kind", "metadata"]
  static let unownedMetadata = [
    "name", "namespace", "creationTimestamp", "selfLink", "uid", "clusterName", "generation",
    "managedFields", "resourceVersion",
  ]
}

extension ManagedFields.Entry {
  /// The entry as an object holds it.
  public var value: Value {
    var value = Value.Object()
    value.set(
      ("apiVersion", .string(apiVersion)), ("fieldsType", "FieldsV1"),
      ("fieldsV1", fields.fieldsV1), ("manager", .string(manager.name)),
      ("operation", manager.applies ? "Apply" : "Update"),
      ("subresource", manager.subresource.isEmpty ? nil : .string(manager.subresource)),
      ("time", time.map(Value.string)))
    return .object(value)
  }
}
