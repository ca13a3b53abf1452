internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization

/// The subresources that are proxied to a kubelet or a pod.
extension KubernetesCall {
  func isNodeProxy(_ path: ObjectPath) -> Bool {
    guard let subresource = path.subresource else { return false }
    return switch subresource {
    case "attach", "exec", "log", "portforward", "proxy": true
    default: false
    }
  }

  func proxyToNode(_ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    if path.subresource == "log" {
      return afterReadBarrier { self.route(path, .null, warnings: []) }
    }

    // A WebSocket starts with GET, but the right to read must not run commands.
    let runsCommands = path.subresource != "proxy" || !type.isNamespaced && request.isUpgrade
    if runsCommands, request.method != "POST" {
      try authorize(AuthorizationAttributes(.create, path, query))
    }

    var options = WriteOptions()
    options.requester = requester
    try admit(.connect, connectOptions(path), path, options: options, prepare: nil) {
      self.route(path, $0, warnings: $1)
    }
  }

  /// Returns the query as the object of a CONNECT, such as `PodExecOptions`.
  private func connectOptions(_ path: ObjectPath) -> Value {
    var options: Value.Object = ["apiVersion": "v1", "kind": .string(path.resource.kind.kind)]
    func list(_ name: ByteString) -> [ByteString]? {
      query[name].map { _ in query.all.filter { $0.name == name }.map(\.value) }
    }
    switch path.subresource {
    case "proxy": options["path"] = path.proxiedPath.isEmpty ? nil : .string("/" + path.proxiedPath)
    case "portforward":
      options["ports"] = list("ports").map {
        .array($0.flatMap { $0.split(separator: ",") }.compactMap { Int64($0).map(Value.integer) })
      }
    default:
      for name in ["stdin", "stdout", "stderr", "tty"] where query.flag(name) == true {
        options[name] = true
      }
      options["container"] = query["container"].map(Value.string)
      if path.subresource == "exec" {
        options["command"] = list("command").map { .array($0.map(Value.string)) } ?? .null
      }
    }
    return .object(options)
  }

  private func route(_ path: ObjectPath, _ options: Value, warnings: [ByteString]) {
    onReaderThread {
      do throws(APIError) {
        guard let route = try self.findRoute(path, options) else { return self.send(204, []) }
        let request = self.request
        // Relative links work only below the slash.
        if path.subresource == "proxy", path.proxiedPath.isEmpty, !request.path.hasSuffix("/"),
          ["GET", "HEAD"].contains(request.method), !request.isUpgrade
        {
          return self.send(301, [("location", request.path + "/" + request.querySuffix)])
        }
        self.relay(route, warnings: warnings)
      } catch {
        var error = error
        error.warnings = warnings
        self.reject(error)
      }
    }
  }

  private func findRoute(_ path: ObjectPath, _ options: Value) throws(APIError) -> ProxyRoute? {
    guard context.proxy.options.isEnabled else {
      throw APIError(
        501, "NotImplemented",
        "\(path.resource.name) is not served: this server runs with --enable-proxying=false")
    }
    let router = SubresourceRouter(path, context.proxy.options, read: context.store.readRecord)
    return switch path.subresource {
    case "log": try router.log(query)
    case "proxy": try router.proxy(request)
    default: try router.session(options)
    }
  }
}
