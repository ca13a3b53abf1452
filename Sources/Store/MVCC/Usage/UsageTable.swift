package import KeelsonPrimitives

/// The usage of each `StorageGroup`.
///
/// The rows are sorted arrays, so a write allocates nothing, and a copy for a reader is free.
package struct UsageTable: Sendable {
  package struct Row: Equatable, Sendable {
    package let name: Bytes
    package var usage = StorageUsage()
    /// The resources of a namespace.
    package var parts: [Row] = []
  }

  package private(set) var resources: [Row] = []
  package private(set) var namespaces: [Row] = []
  /// The first segments of the keys that are not objects.
  package private(set) var prefixes: [Row] = []
  /// Further prefixes that are counted on request. They may overlap.
  package private(set) var tracked: [Row] = []
  /// For each of `tracked`, the position of the longest other prefix that contains it.
  private var enclosing: [Int?] = []

  package init() {}

  // MARK: Counting

  /// Counts the replacement of a key's newest record.
  package mutating func replace(_ old: Record?, by new: Record) {
    let change = StorageUsage(new) - (old.map(StorageUsage.init) ?? StorageUsage())
    if change != StorageUsage() { unsafe new.withKey { unsafe add(change, at: $0) } }
  }

  package mutating func add(_ change: StorageUsage, at key: UnsafeRawBufferPointer) {
    if !tracked.isEmpty {
      for position in unsafe trackedPositions(of: key) { tracked[position].usage += change }
    }
    let groups = unsafe KeyGroups(key)
    let prefix = unsafe UnsafeRawBufferPointer(rebasing: key[..<groups.prefixCount])
    guard groups.isObject else {
      let row = unsafe prefixes.row(for: prefix, .prefixes)
      return prefixes.add(change, toRow: row)
    }

    let resource = unsafe resources.row(for: prefix, .resources)
    if let range = groups.namespace {
      let name = unsafe UnsafeRawBufferPointer(rebasing: key[range])
      let namespace = unsafe namespaces.row(for: name, .namespaces)
      let part = namespaces[namespace].parts.row(named: resources[resource].name)
      namespaces[namespace].parts.add(change, toRow: part)
      namespaces.add(change, toRow: namespace)
    }
    resources.add(change, toRow: resource)
  }

  /// Replaces the tracked prefixes. `count` returns the usage of one that is not counted yet.
  mutating func track(_ wanted: [Bytes], count: (Bytes) -> StorageUsage) {
    tracked = wanted.sorted { isOrdered($0, before: $1) }.map { prefix in
      let group = KeyGroups.isGroup(prefix) ? resources[prefix] ?? prefixes[prefix] : nil
      return Row(name: prefix, usage: (tracked[prefix] ?? group)?.usage ?? count(prefix))
    }
    enclosing = []
    for (position, row) in tracked.enumerated() {
      var outer = position > 0 ? position - 1 : nil
      while let next = outer, !row.name.starts(with: tracked[next].name) { outer = enclosing[next] }
      enclosing.append(outer)
    }
  }

  /// Each prefix of a key is the last prefix at or before the key, or encloses that one.
  private func trackedPositions(of key: UnsafeRawBufferPointer) -> [Int] {
    let (position, isFound) = unsafe tracked.search(key)
    var positions: [Int] = []
    var candidate = isFound ? position : position > 0 ? position - 1 : nil
    while let next = candidate {
      if unsafe key.begins(with: tracked[next].name) { positions.append(next) }
      candidate = enclosing[next]
    }
    return positions
  }

  // MARK: Queries

  /// Returns the narrowest group in which a key is or would be counted.
  package func group(of key: Bytes) -> StorageGroup {
    let groups = unsafe key.withUnsafeBytes { unsafe KeyGroups($0) }
    let prefix = Bytes(key[..<groups.prefixCount])
    guard groups.isObject else {
      return StorageGroup(prefix: prefixes.name(for: prefix, .prefixes))
    }
    return StorageGroup(
      prefix: resources.name(for: prefix, .resources),
      namespace: groups.namespace.map { namespaces.name(for: Bytes(key[$0]), .namespaces) })
  }

  /// Returns all groups in which a key is or would be counted, the narrowest first.
  package func groups(of key: Bytes) -> [StorageGroup] {
    let narrowest = group(of: key)
    var groups = [narrowest]
    if let namespace = narrowest.namespace {
      groups.append(StorageGroup(namespace: namespace))
      groups.append(StorageGroup(prefix: narrowest.prefix))
    }
    for prefix in trackedPrefixes(of: key) where prefix != narrowest.prefix {
      groups.append(StorageGroup(prefix: prefix))
    }
    return groups
  }

  package func trackedPrefixes(of key: Bytes) -> [Bytes] {
    unsafe key.withUnsafeBytes { unsafe trackedPositions(of: $0) }.map { tracked[$0].name }
  }

  /// Returns the length of the start of a key that decides all of its groups.
  func decidingCount(of key: UnsafeRawBufferPointer) -> Int {
    let shared = unsafe KeyGroups(key).sharedCount
    guard !tracked.isEmpty, let longest = unsafe trackedPositions(of: key).first else {
      return shared
    }
    return max(shared, tracked[longest].name.count)
  }

  package var total: StorageUsage { resources.reduce(into: self[.rawKeys]) { $0 += $1.usage } }

  /// Whether a group's usage is known, even if it is zero.
  package func counts(_ group: StorageGroup) -> Bool {
    group.isCountedByDefault || group.prefix.flatMap { tracked[$0] } != nil
  }

  package subscript(group: StorageGroup) -> StorageUsage {
    let row: Row?
    switch (group.prefix, group.namespace) {
    case (let prefix?, let namespace?): row = namespaces[namespace]?.parts[prefix]
    case (let prefix?, nil): row = tracked[prefix] ?? resources[prefix] ?? prefixes[prefix]
    case (nil, let namespace?): row = namespaces[namespace]
    case (nil, nil): return prefixes.reduce(into: StorageUsage()) { $0 += $1.usage }
    }
    return row?.usage ?? StorageUsage()
  }

  /// Returns the size of the largest narrower group within a group, or zero if there is none.
  package func largestPartBytes(of group: StorageGroup) -> Int64 {
    func largest(_ rows: [Row]) -> Int64 { rows.reduce(0) { max($0, $1.usage.bytes) } }
    switch (group.prefix, group.namespace) {
    case (_?, _?): return 0
    case (nil, let namespace?): return largest(namespaces[namespace]?.parts ?? [])
    case (nil, nil): return largest(prefixes)
    case (let prefix?, nil):
      var bytes: Int64 = 0
      for position in namespaces.indices where namespaces[position].usage.bytes > bytes {
        bytes = max(bytes, namespaces[position].parts[prefix]?.usage.bytes ?? 0)
      }
      return bytes
    }
  }
}

/// The maximum number of rows in a list, and the name of the row that counts all further names.
private struct RowLimit {
  let count: Int
  let overflow: Bytes

  static let resources = RowLimit(
    count: StoreLimits.countedPrefixes, overflow: StorageGroup.unlistedResources)
  static let namespaces = RowLimit(
    count: StoreLimits.countedNamespaces, overflow: StorageGroup.unlisted)
  static let prefixes = RowLimit(
    count: StoreLimits.countedPrefixes, overflow: StorageGroup.unlisted)
}

extension [UsageTable.Row] {
  package subscript(name: Bytes) -> Element? {
    let (position, isFound) = unsafe name.withUnsafeBytes { unsafe search($0) }
    return isFound ? self[position] : nil
  }

  fileprivate func search(_ name: UnsafeRawBufferPointer) -> (position: Int, isFound: Bool) {
    var (low, high) = (0, count)
    while low < high {
      let middle = (low + high) / 2
      let order = unsafe self[middle].name.withUnsafeBytes { unsafe compare($0, name) }
      if order == 0 { return (middle, true) }
      if order < 0 { low = middle + 1 } else { high = middle }
    }
    return (low, false)
  }

  /// Returns the name under which a group is counted. While the overflow row has keys, no name
  /// gets a new row, because some of those keys may belong to it.
  fileprivate func name(for name: Bytes, _ limit: RowLimit) -> Bytes {
    let hasRoom = count < limit.count && self[limit.overflow] == nil
    return hasRoom || self[name] != nil ? name : limit.overflow
  }

  /// Returns the position of the row that counts a name, and inserts it if needed.
  fileprivate mutating func row(for name: UnsafeRawBufferPointer, _ limit: RowLimit) -> Int {
    let (position, isFound) = unsafe search(name)
    return isFound ? position : row(named: self.name(for: unsafe Bytes(name), limit))
  }

  fileprivate mutating func row(named name: Bytes) -> Int {
    let (position, isFound) = unsafe name.withUnsafeBytes { unsafe search($0) }
    if !isFound { insert(Element(name: name), at: position) }
    return position
  }

  fileprivate mutating func add(_ change: StorageUsage, toRow position: Int) {
    self[position].usage += change
    if self[position].usage.keys == 0 { remove(at: position) }
  }
}

/// Adjacent keys of the same groups. Loading threads find them, so that few additions remain.
struct UsageRun: Sendable {
  let first: Record
  var usage: StorageUsage

  static func runs(of sorted: [Record]) -> [UsageRun] {
    var runs: [UsageRun] = []
    var last: (groups: KeyGroups, shared: Bytes)?
    for record in sorted where !record.isTombstone {
      unsafe record.withKey { key in
        let groups = unsafe KeyGroups(key)
        if let last, last.groups == groups, unsafe key.begins(with: last.shared) {
          runs[runs.count - 1].usage += StorageUsage(record)
          return
        }
        last = (groups, unsafe Bytes(key[..<groups.sharedCount]))
        runs.append(UsageRun(first: record, usage: StorageUsage(record)))
      }
    }
    return runs
  }
}
