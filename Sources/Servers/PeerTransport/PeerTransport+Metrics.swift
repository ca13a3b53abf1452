internal import KeelsonMember
internal import KeelsonPrimitives
public import KeelsonTelemetry
internal import Synchronization

extension PeerTransport {
  /// Registers the peer traffic metrics under etcd's names.
  public func register(in registry: MetricRegistry) {
    registerTraffic(in: registry)
    registerSnapshots(in: registry)
    registerConnections(in: registry)
  }

  private typealias CounterPath = any KeyPath<PeerCounters, Counter> & Sendable

  private func counter(
    _ name: String, _ help: String, _ label: String, _ path: CounterPath,
    in registry: MetricRegistry
  ) {
    let counters = counters
    registry.collected(name, help: help, isCounter: true) {
      counters.all.map { member, counters in
        ([(label, ByteString(member.description))], Double(counters[keyPath: path].value))
      }
    }
  }

  private func registerTraffic(in registry: MetricRegistry) {
    counter(
      "etcd_network_peer_sent_bytes_total", "Bytes sent to other members.", "To", \.sentBytes,
      in: registry)
    counter(
      "etcd_network_peer_received_bytes_total", "Bytes received from other members.", "From",
      \.receivedBytes, in: registry)
    counter(
      "etcd_network_peer_sent_failures_total",
      "Messages that were dropped on their way to other members.", "To", \.sendFailures,
      in: registry)
    counter(
      "etcd_network_peer_received_failures_total",
      "Frames of other members that could not be read.", "From", \.receiveFailures, in: registry)
    let counters = counters
    registry.collectedHistograms(
      "etcd_network_peer_round_trip_time_seconds",
      help: "Round-trip time of pings between members, in seconds."
    ) {
      counters.all.map { member, counters in
        counters.roundTrips.sample(labels: [("To", "\(member)")])
      }
    }
  }

  private func registerSnapshots(in registry: MetricRegistry) {
    counter(
      "etcd_network_snapshot_send_success", "Snapshots sent to other members.", "To",
      \.snapshotsSent, in: registry)
    counter(
      "etcd_network_snapshot_send_failures", "Snapshots to other members that failed.", "To",
      \.snapshotsFailed, in: registry)
    counter(
      "etcd_network_snapshot_receive_success", "Snapshots received from other members.", "From",
      \.snapshotsReceived, in: registry)
    counter(
      "etcd_network_snapshot_receive_failures", "Snapshots from other members that failed.",
      "From", \.snapshotsRefused, in: registry)
    let counters = counters
    registry.collected(
      "etcd_network_snapshot_send_inflights_total",
      help: "Snapshots that are being sent to other members."
    ) {
      counters.all.map {
        (
          [("To", "\($0.member)")], $0.counters.isSendingSnapshot.load(ordering: .relaxed) ? 1 : 0
        )
      }
    }
  }

  private func registerConnections(in registry: MetricRegistry) {
    let (local, counters) = ("\(localMember)", counters)
    registry.collected(
      "etcd_network_active_peers", help: "Whether another member is connected."
    ) { [weak self] in
      (self?.peers ?? []).map {
        ([("Local", ByteString(local)), ("Remote", "\($0.member)")], $0.isConnected ? 1 : 0)
      }
    }
    registry.collected(
      "etcd_network_known_peers", help: "1 for each other member."
    ) { [weak self] in
      (self?.peers ?? []).map { ([("Local", ByteString(local)), ("Remote", "\($0.member)")], 1) }
    }
    registry.collected(
      "etcd_network_disconnected_peers_total", help: "Connections to other members that broke.",
      isCounter: true
    ) {
      counters.all.map {
        (
          [("Local", ByteString(local)), ("Remote", ByteString($0.member.description))],
          Double($0.counters.disconnections.value)
        )
      }
    }
  }
}
