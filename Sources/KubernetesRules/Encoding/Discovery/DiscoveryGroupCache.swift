package import KeelsonAPIMachinery
internal import KeelsonPrimitives
internal import Synchronization

/// Caches the items of aggregated discovery, so that a change of one CRD only encodes its group again.
///
/// It has at most one entry for each API group, and so is about as large as one document.
package final class DiscoveryGroupCache: Sendable {
  private struct Entry {
    let types: [ResourceType]
    let runtimeConfig: RuntimeConfig
    let json: Bytes

    /// Cheap for an unchanged group, because tables share the storage of their types.
    func describes(_ group: ByteString, in table: ResourceTable) -> Bool {
      runtimeConfig == table.runtimeConfig && types == table.types(inGroup: group)
    }
  }

  private let entries = Mutex<[ByteString: Entry]>([:])

  package init() {}

  /// Returns the item of a group, which `encode` generates unless it is cached.
  func json(of group: ByteString, in table: ResourceTable, _ encode: () -> Bytes) -> Bytes {
    if let cached = entries.withLock({ $0[group] }), cached.describes(group, in: table) {
      return cached.json
    }

    let entry = Entry(
      types: table.types(inGroup: group), runtimeConfig: table.runtimeConfig, json: encode())
    entries.withLock { $0[group] = entry }
    return entry.json
  }

  /// Removes the groups whose CRDs have been changed or deleted.
  package func removeGroups(notIn table: ResourceTable) {
    entries.withLock { entries in
      entries = entries.filter { $0.value.describes($0.key, in: table) }
    }
  }
}
