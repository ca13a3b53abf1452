package import KeelsonArchive
package import KeelsonClient
internal import KeelsonCommandRuntime
package import KeelsonEncryption
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
package import KeelsonRecovery
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

/// Finds where values still have another key than the current one: in the store, its history, and backups.
package struct KeyUsage {
  private struct Uses {
    var live = 0
    /// The revision that replaced or deleted the last of the older versions.
    var historyEnd: Revision?
    var backups: [ByteString] = []
    /// An example of the live values that belong to another `--etcd-prefix`.
    var foreignKey: ByteString?
  }

  /// The start of every `--etcd-prefix`. Clusters under different prefixes may share a key.
  private static let allPrefixes = Bytes("/".utf8)

  private let keys: EncryptionKeys
  private var uses: [ByteString: Uses]
  private var hasBackups = false
  private var unread: [ByteString] = []

  package init(_ keys: EncryptionKeys) {
    self.keys = keys
    uses = Dictionary(uniqueKeysWithValues: keys.oldKeyNames.map { ($0, Uses()) })
  }

  /// Returns the name of a value's key, unless that is the current one or the value is a deletion.
  private func oldKey(of record: StoredRecord) -> ByteString? {
    if record.value.isEmpty { return nil }
    return keys.prefix.owns(record.key)
      ? keys.oldKeyName(of: record.value, at: record.key)
      : keys.oldKeyName(ofForeign: record.value, at: record.key)
  }

  package mutating func addStore(_ client: StoreClient) async throws {
    if try await addIfPermitted(Self.allPrefixes, in: client) { return }
    for prefix in keys.prefix.ranges where prefix != Self.allPrefixes {
      _ = try await addIfPermitted(prefix, in: client)
    }
  }

  /// Adds the values below a prefix and their history. Returns false if the user may not read them.
  private mutating func addIfPermitted(_ prefix: Bytes, in client: StoreClient) async throws -> Bool
  {
    var newest: [Bytes: ByteString] = [:]
    do {
      try await Self.forEachVersion(below: prefix, in: client) { record in
        if let name = newest[record.key] {
          let end = max(uses[name]?.historyEnd ?? .zero, record.modRevision)
          uses[name, default: Uses()].historyEnd = end
        }
        newest[record.key] = oldKey(of: record)
      }
    } catch let error as KeelsonError where error.code == .permissionDenied {
      unread.append("the keys below \(ByteString(decoding: prefix)) (permission denied)")
      return false
    }
    for name in newest.values { uses[name, default: Uses()].live += 1 }
    for (key, name) in newest where !keys.prefix.owns(key) {
      let text = ByteString(decoding: key)
      let example = min(uses[name]?.foreignKey ?? text, text)
      uses[name]?.foreignKey = example
    }
    return true
  }

  /// Unlike `EtcdHistory.forEachVersion`, this sends no request for the author of each version.
  private static func forEachVersion(
    below prefix: Bytes, in client: StoreClient, _ body: (StoredRecord) -> Void
  ) async throws {
    var request = RangeRequest(.prefix(prefix))
    request.limit = 1
    let last = try await client.range(request).header.revision
    let history = EtcdHistory(KeelsonStore(client, .none))
    do {
      try await history.forEachChange(below: prefix, in: Revision(1)...last, body)
    } catch let error as KeelsonError where error.code == .compacted {
      let compacted = error.compactRevision
      _ = try await history.records(at: [prefix], revision: compacted) {
        body($0)
        return false
      }
      guard compacted < last else { return }
      try await history.forEachChange(below: prefix, in: compacted.next...last, body)
    }
  }

  /// Reads each full backup, and the changes up to the next one.
  package mutating func add(_ archive: Archive, only timeline: TimelineID?) throws {
    for catalog in try archive.catalogs(only: timeline) {
      // Otherwise the report would call a key unneeded without having read these.
      unread += (catalog.damaged.map(\.id) + catalog.badSegments.map(\.fileName)).map(
        ByteString.init)
      for (index, backup) in catalog.backups.enumerated() {
        let states = BackupHistory(catalog.interval(from: index), in: archive)
        try add(states, as: "\(backup.time.text) in timeline \(catalog.timeline)")
      }
    }
  }

  package mutating func add(_ states: BackupHistory, as title: ByteString) throws {
    var names: Set<ByteString> = []
    _ = try states.forEachVersion(of: [Self.allPrefixes]) {
      let record = $0.record
      if let name = oldKey(of: record) { names.insert(name) }
      // A restored member needs the keys that wrote then, even those of resources without objects.
      let isOwnRecord = keys.prefix.isStandard && record.key == EncryptionRecord.key
      if isOwnRecord, let then = try? EncryptionRecord(record.value) {
        names.formUnion(then.oldKeyNames(in: keys))
      }
    }
    for name in names { uses[name, default: Uses()].backups.append(title) }
    hasBackups = true
  }

  /// The last step of a rotation.
  package static let reminder = """
    Now store the configuration again wherever you keep it for a restore, such as pki/encryption.yaml of 'cluster bootstrap'.
    Keep each old key in that copy until the last backup or snapshot from before now is deleted. Test the copy with:
      keelsonctl backup verify --encryption-provider-config COPY

    """

  private var verdictIfUnused: ByteString {
    guard unread.isEmpty else { return "may still be needed by what was not checked" }
    return hasBackups ? "no longer needed" : "no longer needed by the store"
  }

  package var report: ByteString {
    var lines: [ByteString] = []
    for (name, found) in uses.sorted(by: { $0.key < $1.key }) {
      var places: [ByteString] = []
      if found.live > 0 { places.append("\(counted(found.live, "value")) in the store") }
      if let key = found.foreignKey {
        places.append("values such as \(key) were not rewritten; --etcd-prefix selects them")
      }
      if let end = found.historyEnd {
        places.append("history, until it is compacted to revision \(end)")
      }
      if let last = found.backups.last {
        places.append("\(counted(found.backups.count, "backup")), the last: \(last)")
      }
      let isClear = name == EncryptionKeys.clearText
      let verdict = places.isEmpty ? verdictIfUnused : isClear ? "remains in" : "still needed by"
      lines += ["\(name): \(verdict)"] + places.map { "  " + $0 }
    }
    if lines.isEmpty, unread.isEmpty { lines.append("Every value has its current key.") }
    lines += unread.map { "Not checked, because it cannot be read: \($0)" }
    if !hasBackups {
      lines.append(
        "No backup was checked. Earlier ones need the old keys; --backup-target and --snapshot check them."
      )
    }
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }
}
