internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension SystemObjects {
  private static let authenticationName = "extension-apiserver-authentication"
  static let authenticationKey = ResourceType.configMaps.key(
    namespace: "kube-system", name: authenticationName)

  /// Returns the ConfigMap that tells extensions and components how to authenticate their clients.
  static func authentication(_ cluster: ClusterDescription, _ record: StoredRecord?) -> [Item] {
    if cluster.rootCertificates.isEmpty { return [] }
    let stored = ConfigMap(record.flatMap { StoredValue($0.value).object } ?? .null).data.raw
    var data = cluster.proxyCertificates.isEmpty ? [:] : frontProxy(cluster, merging: stored)
    data["client-ca-file"] = .string(cluster.clientCAs ?? cluster.rootCertificates)

    let enforced = ConfigMap { $0.data.object = data }.raw
    let object = enforced.changingMetadata { $0.name = authenticationName }
    return [Item(type: .configMaps, namespace: "kube-system", object: object, enforced: enforced)]
  }

  /// Keeps the CAs and names of other front proxies, but not their headers: members would pass those
  /// on from clients, under their own certificate.
  private static func frontProxy(_ cluster: ClusterDescription, merging stored: Value)
    -> Value.Object
  {
    func list(_ texts: [ByteString]) -> Value {
      var seen: Set<ByteString> = []
      return .string(
        Value.array(texts.filter { seen.insert($0).inserted }.map(Value.string)).jsonText)
    }

    var authorities = Bytes(cluster.proxyCertificates.utf8)
    for entry in CABundle.entries(of: Bytes(stored.string("requestheader-client-ca-file").utf8)) {
      let isOwn = ByteString(entry.commonName).hasPrefix(FrontProxy.authorityName)
      if !isOwn, !authorities.contains(entry.pem) { authorities += entry.pem }
    }

    let proxy = cluster.frontProxy
    let storedNames = try? Value(json: Bytes(stored.string("requestheader-allowed-names").utf8))
    let names = (storedNames?.elements ?? []).compactMap(\.string) + proxy.allowedNames
    return [
      "requestheader-client-ca-file": .string(ByteString(decoding: authorities)),
      "requestheader-allowed-names": list(names.isEmpty ? [] : names + [FrontProxy.clientName]),
      "requestheader-username-headers": list(proxy.usernameHeaders + ["X-Remote-User"]),
      "requestheader-uid-headers": list(proxy.uidHeaders + ["X-Remote-Uid"]),
      "requestheader-group-headers": list(proxy.groupHeaders + ["X-Remote-Group"]),
      "requestheader-extra-headers-prefix": list(proxy.extraPrefixes + ["X-Remote-Extra-"]),
    ]
  }
}
