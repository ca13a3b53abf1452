internal import KeelsonAPIMachinery
package import KeelsonPrimitives
internal import KeelsonTelemetry
internal import Synchronization

/// Counts the requests that failed because a stored value cannot be decoded.
///
/// The labels name only the resource, because metrics need no authentication and object names may be confidential.
package final class DecodeErrorMetrics: Sendable {
  private struct Resource: Hashable {
    var group = ""
    var name = ""
  }

  /// The cardinality limit. Further resources are counted with empty labels.
  private static let resourcesMax = 256

  private let counts = Mutex<[Resource: Int]>([:])

  package func note(group: ByteString, resource name: ByteString) {
    let resource = Resource(group: group, name: name)
    counts.withLock { counts in
      let hasRoom = counts.count < Self.resourcesMax || counts[resource] != nil
      counts[hasRoom ? resource : Resource(), default: 0] += 1
    }
  }

  func removeResources(notIn table: ResourceTable) {
    counts.withLock { counts in
      counts = counts.filter {
        $0.key.group.isEmpty || table.type(group: $0.key.group, plural: $0.key.name) != nil
      }
    }
  }

  func register(in registry: MetricRegistry) {
    registry.collected(
      "apiserver_storage_decode_errors_total",
      help: "Requests to the Kubernetes API that failed because a stored value cannot be decoded.",
      isCounter: true
    ) { [self] in
      counts.withLock { $0 }.sorted { ($0.key.group, $0.key.name) < ($1.key.group, $1.key.name) }
        .map {
          (
            [("group", $0.key.group), ("resource", $0.key.name)] as MetricRegistry.Labels,
            Double($0.value)
          )
        }
    }
  }
}
