internal import KeelsonAPIMachinery
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonReplicaCore
internal import KeelsonSerialization

extension ReverseProxy {
  convenience init(_ options: ProxyOptions, _ member: Member, _ auditLog: AuditLog?) {
    self.init(options) {
      member.members.flatMap { $0.clientURLs + $0.peerURLs }.compactMap {
        guard case .host(let host, let port)? = (try? MemberURL($0))?.place else { return nil }
        return (ByteString(host), port)
      }
    } audit: {
      auditLog?.recordCertificate($0) ?? true
    }
  }
}

extension Aggregator {
  convenience init(_ proxy: ReverseProxy, _ store: DecryptingStore, _ kinds: ResourceTableCache) {
    let cache = PrefixCache<[APIService]>(store, prefixes: [APIService.prefix], empty: [])
    self.init(proxy) { (mayBlock) throws(APIError) in
      if let current = cache.current { return current }
      guard mayBlock else { throw .needsReader }
      return try cache.refresh { _, records in
        records.compactMap { record in
          CrashGuard.load.run(for: record.key) { APIService(record) } ?? nil
        }
      }
    } view: { () throws(APIError) in
      MemberStoreView(kinds: try kinds.refresh().table, store: store)
    }
  }
}
