package import KeelsonMVCC
package import KeelsonPrimitives

/// Selects the groups of a `UsageReport`.
package struct UsageQuery: Sendable {
  package enum Selection: String, CaseIterable, Sendable {
    /// Groups of all kinds.
    case group
    /// Resources, and the prefixes of other keys.
    case resource
    case namespace
    /// The groups with a budget, the fullest first.
    case budget
    /// The groups with old versions, by the size of those.
    case history
  }

  package var selection = Selection.group
  /// If set, the report has only this namespace and its resources, and no totals of the store.
  package var namespace: Bytes?
  package var limit = 20

  package init(_ selection: Selection = .group) { self.selection = selection }

  /// Reads the parameters `by`, `namespace` and `limit`. Returns nil if one is invalid.
  package init?(parameter: (String) -> String?) {
    guard let selection = Selection(rawValue: parameter("by") ?? "group"),
      let limit = Int(parameter("limit") ?? "\(limit)"),
      (1...ReplicaLimits.reportedGroups).contains(limit)
    else { return nil }
    (self.selection, self.limit) = (selection, limit)
    namespace = parameter("namespace").flatMap { $0.isEmpty ? nil : Bytes($0.utf8) }
  }

  /// What `init(parameter:)` requires.
  package static let rules =
    "by must be group, resource, namespace, budget or history, and limit between 1 and "
    + "\(ReplicaLimits.reportedGroups)"
}

/// The largest groups of a store.
package struct UsageReport: Sendable {
  package struct Entry: Sendable {
    package let group: StorageGroup
    package let usage: StorageUsage
    package let budget: Int64?
    /// The size of the group's old versions, if it is known.
    package let history: Int64?
    package var growth: Int64?
    /// Whether the group is so large that a store at its quota refuses it, if it has a reserve.
    package var isDominant = false
    fileprivate let rank: Double
  }

  package private(set) var entries: [Entry] = []
  /// The number of selected groups, including those beyond the limit.
  private var groupCount = 0
  private var lowestRank = -1.0
  private var totals: [(name: String, value: Int64)] = []
  private let query: UsageQuery
  private let history: [StorageGroup: Int64]?
  /// The group with the most history, if that takes a large part of the space for history.
  private var busiest: StorageGroup?

  /// Cost: linear in the number of groups.
  package init(
    _ table: UsageTable, _ query: UsageQuery, budgets: StorageBudgets? = nil,
    history: [StorageGroup: Int64]? = nil
  ) {
    self.query = query
    self.history = history?.filter { group, bytes in
      let isSelected = query.namespace == nil || query.namespace == group.namespace
      return isSelected && bytes > 0 && table.counts(group)
    }

    if query.selection == .history {
      // A group whose keys are all deleted has history, but no row in the table.
      for group in (self.history ?? [:]).keys.sorted() {
        add(group, table[group], budget: budgets?.bytes(of: group))
      }
    } else {
      addRows(of: table, budgets)
    }
    truncate()
    if query.namespace == nil {
      totals = [("liveBytes", table.total.bytes), ("keys", table.total.keys)]
    }
  }

  private mutating func addRows(of table: UsageTable, _ budgets: StorageBudgets?) {
    let by = query.selection
    let namespaces = query.namespace.map { name in [table.namespaces[name]].compactMap(\.self) }
    for row in namespaces ?? table.namespaces {
      // Most namespaces are too small for the report, and so are their resources.
      if by == .group, Double(row.usage.bytes) <= lowestRank {
        groupCount += 1 + row.parts.count
        continue
      }
      let namespace = StorageGroup(namespace: row.name)
      if by != .resource {
        let hasQuota = row.parts[StorageBudgets.quotaPrefix] != nil
        add(namespace, row.usage, budget: hasQuota ? budgets?.bytes(of: namespace) : nil)
      }
      guard by == .group || by == .resource && namespaces != nil else { continue }
      for part in row.parts {
        add(StorageGroup(prefix: part.name, namespace: row.name), part.usage, budget: nil)
      }
    }

    if namespaces == nil, by != .namespace {
      let groups = (table.resources + table.prefixes).filter { table.tracked[$0.name] == nil }
      for row in groups + table.tracked {
        let group = StorageGroup(prefix: row.name)
        add(group, row.usage, budget: budgets?.bytes(of: group))
      }
    }
  }

  private mutating func add(_ group: StorageGroup, _ usage: StorageUsage, budget: Int64?) {
    var rank = Double(query.selection == .history ? history?[group] ?? 0 : usage.bytes)
    if query.selection == .budget {
      guard let budget else { return }
      rank /= Double(max(1, budget))
    }
    groupCount += 1
    if rank <= lowestRank { return }
    let old = history.map { $0[group] ?? 0 }
    entries.append(Entry(group: group, usage: usage, budget: budget, history: old, rank: rank))
    if entries.count == 2 * query.limit { truncate() }
  }

  private mutating func truncate() {
    entries.sort { $0.rank != $1.rank ? $0.rank > $1.rank : $0.group < $1.group }
    guard entries.count > query.limit else { return }
    entries.removeLast(entries.count - query.limit)
    lowestRank = entries[query.limit - 1].rank
  }

  /// Adds how much each group has grown since `earlier`.
  package mutating func addGrowth(since earlier: UsageTable, seconds: Int64) {
    totals.append(("growthSeconds", seconds))
    for (position, entry) in entries.enumerated() where earlier.counts(entry.group) {
      entries[position].growth = entry.usage.bytes - earlier[entry.group].bytes
    }
  }

  /// Adds the store's quota, and marks the groups that fill it.
  package mutating func addQuota(_ quota: Int64, used: Int64, reserve: Int64, _ table: UsageTable) {
    if query.namespace == nil {
      totals += [("quotaBytes", quota), ("usedBytes", used), ("reserveBytes", reserve)]
    }
    // History that takes the reserve must not make the groups with live data look like the cause.
    let free = QuotaReserve.on.bytes(beyond: quota, in: table) - max(0, table.total.bytes - quota)
    guard quota < .max else { return }
    for (position, entry) in entries.enumerated() where entry.group.isCountedByDefault {
      entries[position].isDominant = QuotaReserve.refuses(
        entry.group, of: entry.usage.bytes, free: max(free, quota / 64), in: table)
    }
  }

  /// Adds the size of the store's history, and names a group that takes a third of its space.
  package mutating func addHistory(_ space: HistorySpace) {
    if query.namespace == nil {
      totals += [("historyBytes", space.used), ("historySpaceBytes", space.bytes)]
    }
    busiest = history?.filter { $0.value > space.bytes / 3 }.keys.min()
  }

  package var json: Bytes {
    func quoted(_ name: Bytes) -> String { JSONText.quoted(StorageGroup.printable(name)) }

    let groups = entries.map { entry in
      JSONText.object([
        ("name", JSONText.quoted(entry.group.description)),
        ("resource", entry.group.resource.map { JSONText.quoted($0) }),
        ("prefix", entry.group.prefix.map(quoted)),
        ("namespace", entry.group.namespace.map(quoted)),
        ("bytes", "\(entry.usage.bytes)"), ("keys", "\(entry.usage.keys)"),
        ("budgetBytes", entry.budget?.description), ("growthBytes", entry.growth?.description),
        ("historyBytes", entry.history?.description),
        ("dominant", entry.isDominant ? "true" : nil),
      ])
    }
    let list = [
      ("mostHistory", busiest.map { JSONText.quoted($0.description) }),
      ("groupCount", "\(groupCount)"), ("groups", "[\(groups.joined(separator: ","))]"),
    ]
    return Bytes(JSONText.object(totals.map { ($0.name, "\($0.value)") } + list).utf8)
  }
}
