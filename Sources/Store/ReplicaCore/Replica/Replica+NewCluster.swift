package import KeelsonEnvironment
package import KeelsonMVCC
package import KeelsonWriteAheadLog

extension Replica {
  /// Implements `--force-new-cluster`: treats the whole log as committed, removes the other members,
  /// and flushes the result before anything else runs.
  package static func forceNewCluster(
    _ settings: ReplicaConfiguration, _ log: WriteAheadLog, _ store: Store, now: MonotonicTime
  ) throws(ReplicaError) {
    var settings = settings
    settings.ignoresMembership = true
    try ClusterTable.reduce(
      store.engine, to: settings.member, instance: settings.instance, lastIndex: log.lastIndex)
    let replica = try Replica(
      configuration: settings, log: log, store: store, engine: store.engine)
    var effects: [ReplicaEffect] = []
    replica.step(.start(now), into: &effects)
    for case .fatal(let line) in effects { throw .engine(line) }
    do throws(StoreError) { _ = try store.flush() } catch { throw .engine("\(error)") }
  }
}
