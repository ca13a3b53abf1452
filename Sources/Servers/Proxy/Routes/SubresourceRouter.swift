package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonHTTPServer
package import KeelsonPrimitives
package import KeelsonRequests
package import KeelsonSerialization

/// Finds the kubelet or the pod behind a subresource of a pod, a Service or a Node.
package struct SubresourceRouter {
  private let path: ObjectPath
  private let addressTypes: [ByteString]
  private let read: (Bytes) throws(APIError) -> StoredRecord?

  private static let endpoints = ResourceType.builtIn("endpoints")

  package init(
    _ path: ObjectPath, _ options: ProxyOptions,
    read: @escaping (Bytes) throws(APIError) -> StoredRecord?
  ) {
    (self.path, addressTypes, self.read) = (path, options.addressTypes, read)
  }

  private var name: ByteString { path.name ?? "" }
  private var podPath: ByteString { "\(escaped(path.namespace ?? ""))/\(escaped(name))" }

  private func object(_ type: ResourceType, _ name: ByteString) throws(APIError) -> Value {
    let key = type.key(namespace: type.isNamespaced ? path.namespace : nil, name: name)
    // For a missing Node or Endpoints, kube-apiserver names the requested resource too.
    guard let record = try read(key) else { throw .notFound(path.resource.type ?? type, name) }
    return try record.object(type, in: "v1")
  }

  // MARK: Kubelets

  /// Returns nil for a pod that is not scheduled, and so has no log.
  package func log(_ query: QueryParameters) throws(APIError) -> ProxyRoute? {
    let options = try KubeletQuery(log: query, pod: name)
    let pod = try object(.pods, name)
    let container = try container(query["container"] ?? "", of: pod)
    if pod.string("spec", "nodeName").isEmpty { return nil }

    var backend = try kubelet(of: object(.nodes, pod.string("spec", "nodeName")))
    if query.flag("insecureSkipTLSVerifyBackend") == true {
      backend.tls = .kubelet(verifies: false)
    }
    return ProxyRoute(
      purpose: .log(pod: name), backend: backend,
      target: "/containerLogs/\(podPath)/\(escaped(container))\(options.text)")
  }

  /// Routes exec, attach or port forwarding.
  package func session(_ options: Value) throws(APIError) -> ProxyRoute {
    let pod = try object(.pods, name)
    var target = "/portForward/\(podPath)"
    var session = SessionTranslator.Session.portForward
    if let action = path.subresource, action != "portforward" {
      session = .command(options: options)
      target =
        "/\(action)/\(podPath)/\(escaped(try container(options.string("container"), of: pod)))"
    }
    let nodeName = pod.string("spec", "nodeName")
    if nodeName.isEmpty { throw .badRequest("pod \(name) does not have a host assigned") }

    let node = try object(.nodes, nodeName)
    let translates = node.list("status", "declaredFeatures").contains("ExtendWebSocketsToKubelet")
    return ProxyRoute(
      purpose: .session, backend: try kubelet(of: node),
      target: target + KubeletQuery(session: options).text,
      untranslatedSession: translates ? nil : session)
  }

  private func container(_ requested: ByteString, of pod: Value) throws(APIError) -> ByteString {
    func names(_ field: ByteString) -> [ByteString] {
      pod.list("spec", field).map { $0.string("name") }
    }
    let all = ["initContainers", "containers", "ephemeralContainers"].flatMap(names)
    if all.contains(requested) { return requested }
    guard requested.isEmpty else {
      throw .badRequest("container \(requested) is not valid for pod \(name)")
    }
    if names("containers").count == 1 { return names("containers")[0] }
    throw .badRequest(
      "a container name must be specified for pod \(name), choose one of: [\(all.joined(separator: " "))]"
    )
  }

  private func kubelet(of node: Value) throws(APIError) -> Backend {
    let addresses = node.list("status", "addresses")
    let preferred = addressTypes.flatMap { type in addresses.filter { $0.string("type") == type } }
    guard let address = preferred.first else {
      let known = addresses.map { "{\($0.string("type")) \($0.string("address"))}" }
      throw .unknown(
        "no preferred addresses found; known addresses: [\(known.joined(separator: " "))]")
    }
    let port = node.number("status", "daemonEndpoints", "kubeletEndpoint", "Port")
    return Backend(
      host: address.string("address"), port: port > 0 ? Int(port) : 10_250,
      tls: .kubelet(verifies: true))
  }

  // MARK: The proxy subresource

  /// Routes a request whose object is named as `NAME`, `NAME:PORT` or `SCHEME:NAME:PORT`.
  package func proxy(_ request: HTTPRequest) throws(APIError) -> ProxyRoute {
    let plural = path.resource.type?.plural ?? ""
    var parts = name.parts(":")
    let scheme = parts.count == 3 ? parts.removeFirst() : ""
    guard parts.count <= 2, !parts[0].isEmpty, ["", "http", "https"].contains(scheme) else {
      throw .badRequest("invalid \(plural.dropLast()) request \(GoText.quoted(name))")
    }

    let port = parts.dropFirst().first ?? ""
    var backend =
      switch plural {
      case "pods": try pod(parts[0], port: port, otherwise: scheme == "https" ? 443 : 80)
      case "nodes": try node(parts[0], port: port)
      default: try service(parts[0], port: port)
      }
    if backend.tls == nil, scheme == "https" { backend.tls = .anonymous }

    var prefix = request.path.utf8.dropLast(path.proxiedPath.utf8.count)
    if prefix.last == UInt8(ascii: "/") { prefix = prefix.dropLast() }
    return ProxyRoute(
      purpose: .proxy(prefix: ByteString(decoding: prefix)), backend: backend,
      target: "/" + path.proxiedPath + request.querySuffix)
  }

  private static func addresses(of pod: Value) -> [ByteString] {
    ([pod.string("status", "podIP")] + pod.list("status", "podIPs").map { $0.string("ip") })
      .filter(IPAddressText.isValid)
  }

  private func pod(_ name: ByteString, port: ByteString, otherwise usual: Int64) throws(APIError)
    -> Backend
  {
    let pod = try object(.pods, name)
    guard let host = Self.addresses(of: pod).first else { throw .badRequest("address not allowed") }
    let declared = pod.list("spec", "containers").flatMap { $0.list("ports") }.first
    return Backend(
      host: host,
      port: port.isEmpty ? Int(declared?.number("containerPort") ?? usual) : Int(port) ?? 0)
  }

  private func node(_ name: ByteString, port: ByteString) throws(APIError) -> Backend {
    let kubelet = try kubelet(of: object(.nodes, name))
    // Only the kubelet's port gets the client certificate.
    return port.isEmpty || Int(port) == kubelet.port
      ? kubelet : Backend(host: kubelet.host, port: Int(port) ?? 0)
  }

  private func service(_ service: ByteString, port: ByteString) throws(APIError) -> Backend {
    var portName = port
    if let number = Int64(port) {
      let ports = try object(.services, service).list("spec", "ports")
      guard let entry = ports.first(where: { $0.number("port") == number }) else {
        throw .serviceUnavailable(
          "no service port \(number) found for service \(GoText.quoted(service))")
      }
      portName = entry.string("name")
    }

    let subsets = try object(Self.endpoints, service).list("subsets")
    for subset in subsets.shuffled() {
      guard let port = subset.list("ports").first(where: { $0.string("name") == portName }),
        let address = subset.list("addresses").shuffled().first(where: isOfPod)
      else { continue }
      return Backend(host: address.string("ip"), port: Int(port.number("port")))
    }
    throw .serviceUnavailable(
      "no endpoints available for service \(GoText.quoted(subsets.isEmpty ? service : name))")
  }

  /// Endpoints can name any address, so only those of the namespace's own pods count.
  private func isOfPod(_ address: Value) -> Bool {
    guard address.string("targetRef", "namespace") == path.namespace,
      let pod = try? object(.pods, address.string("targetRef", "name"))
    else { return false }
    return Self.addresses(of: pod).contains(address.string("ip"))
  }
}
