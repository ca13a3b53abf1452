public import KeelsonDocuments
public import KeelsonPrimitives

/// The decoded `metadata.managedFields` of an object.
public struct ManagedFields {
  /// The identity of a field manager. Each distinct value has its own entry.
  public struct Manager: Hashable {
    var name: ByteString
    /// Whether the operation is `Apply` instead of `Update`.
    var applies = false
    /// The version of an `Update` manager. It is empty for `Apply`, where one entry covers all versions.
    var apiVersion = ""
    /// The subresource that the manager writes; empty for the main resource.
    var subresource = ""

    public init(_ name: ByteString, applies: Bool, apiVersion: ByteString, subresource: ByteString)
    {
      self.name = name.isEmpty ? "unknown" : name
      self.applies = applies
      self.apiVersion = applies ? "" : apiVersion
      self.subresource = subresource
    }

    /// Reads the manager of an entry; nil if the entry is malformed.
    init?(_ entry: Value) {
      guard let operation = entry["operation"]?.string, ["Apply", "Update"].contains(operation),
        let apiVersion = entry["apiVersion"]?.string, !apiVersion.isEmpty,
        entry["fieldsType"] == "FieldsV1"
      else { return nil }
      self.init(
        entry["manager"]?.string ?? "", applies: operation == "Apply", apiVersion: apiVersion,
        subresource: entry["subresource"]?.string ?? "")
    }

    /// The manager as conflict messages print it.
    var title: ByteString {
      var title = Value.string(name).jsonText
      if !subresource.isEmpty { title += " with subresource \"\(subresource)\"" }
      return applies ? title : "\(title) using \(apiVersion)"
    }

    /// The sort key of conflict messages.
    var key: [ByteString] { [name, applies ? "Apply" : "Update", apiVersion, subresource] }
  }

  public struct Entry {
    public var manager: Manager
    /// The API version to which the field paths refer.
    public var apiVersion: ByteString
    /// The time of the manager's last change; nil if none was recorded.
    public var time: ByteString?
    public var fields: FieldSet

    public init(manager: Manager, apiVersion: ByteString, time: ByteString? = nil, fields: FieldSet)
    {
      self.manager = manager
      self.apiVersion = apiVersion
      self.time = time
      self.fields = fields
    }
  }

  var entries: [Entry] = []

  /// The maximum number of `Update` entries. Beyond it, the oldest are merged.
  static let updatersMax = 10
  /// The name of the manager that owns the merged entries.
  private static let formerManager = "ancient-changes"

  init() {}

  public static func isWellFormed(_ value: Value?) -> Bool {
    (value?.elements ?? []).allSatisfy { Manager($0) != nil }
  }

  /// Decodes `managedFields`; nil if an entry is malformed.
  init?(_ value: Value?) {
    var indexByKey: [Manager: Int] = [:]
    for element in value?.elements ?? [] {
      guard let manager = Manager(element) else { return nil }
      let entry = Entry(
        manager: manager, apiVersion: element["apiVersion"]?.string ?? "",
        time: element["time"]?.string,
        fields: FieldSet(fieldsV1: element["fieldsV1"]?.object ?? Value.Object()))
      if let index = indexByKey[entry.manager] {
        entries[index] = entry
      } else {
        indexByKey[entry.manager] = entries.count
        entries.append(entry)
      }
    }
  }

  /// The encoded list; nil if there are no entries.
  var value: Value? { entries.isEmpty ? nil : Self.list(entries.map(\.value)) }

  /// Sorts encoded entries: `Apply` before `Update`, then the oldest first.
  static func list(_ entries: [Value]) -> Value {
    if entries.count < 2 { return .array(entries) }
    func key(_ entry: Value) -> [ByteString] {
      // "Apply" sorts before "Update".
      ["operation", "time", "manager", "apiVersion", "subresource"].map { entry[$0]?.string ?? "" }
    }
    return .array(
      entries.map { (key($0), $0) }
        .sorted { $0.0.lexicographicallyPrecedes($1.0) { $0 < $1 } }
        .map(\.1))
  }

  var withoutTimes: ManagedFields {
    var rest = self
    for index in rest.entries.indices { rest.entries[index].time = nil }
    return rest
  }

  var versions: [ByteString] { Set(entries.map(\.apiVersion)).sorted() }

  /// Returns the entries of one API version, or all entries for nil.
  func entries(in apiVersion: ByteString?) -> [Entry] {
    entries.filter { apiVersion == nil || $0.apiVersion == apiVersion }
  }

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

  /// Records an update: the manager takes ownership of the added and modified fields.
  /// - Parameter otherVersions: the same change in the API versions that have different fields.
  mutating func record(
    _ changes: FieldComparison, otherVersions: [ByteString: FieldComparison] = [:],
    by manager: Manager,
    apiVersion: ByteString, time: ByteString?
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

  /// Removes the changed fields from all managers except `exception`.
  /// - Parameter otherVersions: the same change in the API versions that have different fields.
  mutating func take(
    _ changes: FieldComparison, _ otherVersions: [ByteString: FieldComparison],
    from exception: Manager?
  ) {
    let (fields, others) = (changes.all, otherVersions.mapValues(\.all))
    for index in entries.indices where entries[index].manager != exception {
      entries[index].fields = entries[index].fields.subtracting(
        others[entries[index].apiVersion] ?? fields)
    }
    entries.removeAll { $0.fields.isEmpty }
  }

  /// Merges the oldest `Update` entries into one entry for each API version, to stay within `updatersMax`.
  private mutating func mergeOldest() {
    let updaters = entries.filter { !$0.manager.applies }.sorted {
      ($0.time ?? "", $0.manager.name) < ($1.time ?? "", $1.manager.name)
    }
    var surplus = updaters.count - Self.updatersMax
    guard surplus > 0 else { return }
    var merged: [(apiVersion: ByteString, entries: [Entry])] = []
    var indexByKey: [ByteString: Int] = [:]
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

  /// The fields that are never owned, because the server sets them or they identify the object.
  static let unowned = FieldSet(
    paths: unownedFields.map { [$0] } + unownedMetadata.map { ["metadata", $0] })
  /// The unowned top-level fields. The children of `metadata` can still be owned.
  static let unownedFields = ["apiVersion", "kind", "metadata"]
  static let unownedMetadata = [
    "name", "namespace", "creationTimestamp", "selfLink", "uid", "clusterName", "generation",
    "managedFields", "resourceVersion",
  ]
}

extension ManagedFields.Entry {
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
