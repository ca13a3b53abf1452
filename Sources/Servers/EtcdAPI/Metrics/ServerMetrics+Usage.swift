internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore
internal import KeelsonTelemetry

extension ServerMetrics {
  /// Each metric has the groups of one report, which bounds its series.
  func registerUsage(in registry: MetricRegistry) {
    func register(
      _ name: String, _ selection: UsageQuery.Selection, help: String,
      _ value: @escaping @Sendable (UsageReport.Entry) -> Double?
    ) {
      registry.collected(name, help: help) { [member] in
        let report = member.usage(UsageQuery(selection), withHistory: selection == .history)
        return report.entries.compactMap { entry in
          value(entry).map { ([("group", ByteString(entry.group.description))], $0) }
        }
      }
    }

    register("keelson_storage_bytes", .group, help: "Live bytes of the 20 largest groups of keys.")
    {
      Double($0.usage.bytes)
    }
    register(
      "keelson_storage_dominant", .group,
      help: "Whether one of the largest groups is too large to grow once the quota is reached."
    ) { $0.isDominant ? 1 : 0 }
    register(
      "keelson_storage_budget_used_ratio", .budget,
      help: "The used part of the 20 fullest storage budgets."
    ) { entry in entry.budget.map { Double(entry.usage.bytes) / Double(max(1, $0)) } }
    register(
      "keelson_storage_history_ratio", .history,
      help: "The part of the space for history that the 20 groups with the most history take."
    ) { [member] entry in
      entry.history.map { Double($0) / Double(max(1, member.historySpace.bytes)) }
    }
  }
}
