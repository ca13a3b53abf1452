internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonTelemetry

extension ServerMetrics {
  func registerMemory(in registry: MetricRegistry) {
    let (member, budget) = (member, member.memory)
    registry.computed(
      "keelson_heap_live_bytes", help: "Memory that is allocated and in use, including all caches."
    ) { Double(HeapUsage.current.liveBytes) }
    registry.computed(
      "keelson_heap_free_bytes",
      help: "Memory that the allocator keeps for reuse. Some of it may not be resident."
    ) { Double(HeapUsage.current.freeBytes) }
    registry.collected(
      "keelson_cache_bytes", help: "Memory of each of the store's caches, which fill up to a bound."
    ) { member.cacheSizes.map { ([("cache", ByteString($0.name))], Double($0.bytes)) } }

    registry.collected(
      "keelson_request_memory_bytes", help: "Memory that requests have reserved, by its use."
    ) { MemoryUse.allCases.map { ([("use", ByteString("\($0)"))], Double(budget.bytes(of: $0))) } }
    registry.computed(
      "keelson_request_memory_limit_bytes",
      help: "Memory that requests may reserve. It shrinks as the store grows."
    ) { Double(budget.capacity) }
    registry.computed("keelson_waiting_requests", help: "Requests that wait for memory.") {
      Double(budget.statistics.waiting)
    }
    registry.computed(
      "keelson_delayed_requests_total", help: "Requests that had to wait for memory.",
      isCounter: true
    ) { Double(budget.statistics.delayed) }
    registry.computed(
      "keelson_request_memory_refusals_total",
      help: "Requests that waited for memory in vain, or found too many others waiting.",
      isCounter: true
    ) { Double(budget.statistics.refused) }
  }
}
