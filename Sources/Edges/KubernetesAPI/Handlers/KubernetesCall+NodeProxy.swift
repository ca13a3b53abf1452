internal import APIMachinery
internal import Documents
internal import MVCC
internal import Member
internal import Primitives
internal import Registry
internal import Requests
internal import Serialization

/// The subresources that kube-apiserver proxies to a node, which this server does not do.
extension KubernetesCall {
  private static let nodeProxySubresources: Set<String> = [
    "attach", "exec", "log", "portforward", "proxy",
  ]

  func isNodeProxy(_ path: ObjectPath) -> Bool {
    path.subresource.map(Self.nodeProxySubresources.contains) ?? false
  }

  /// Rejects the request. Admission decides first, so that a rule against CONNECT shows its own message.
  func rejectNodeProxy(_ path: ObjectPath, _ type: ResourceType) throws(APIError) {
    if path.subresource == "log" { return afterReadBarrier { self.rejectAdmitted(path, type, []) } }
    var options = WriteOptions()
    options.requester = requester
    try admit(.connect, connectOptions(path), path, options: options, prepare: nil) { _, warnings in
      self.rejectAdmitted(path, type, warnings)
    }
  }

  /// Returns the query as the object of a CONNECT, such as `PodExecOptions`.
  private func connectOptions(_ path: ObjectPath) -> Value {
    var options: Value.Object = ["apiVersion": "v1", "kind": .string(path.resource.kind.kind)]
    func list(_ name: String) -> [String]? {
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

  private func rejectAdmitted(_ path: ObjectPath, _ type: ResourceType, _ warnings: [String]) {
    let name = path.name ?? ""
    onReaderThread {
      do throws(APIError) {
        guard
          let record = try self.context.store.readRecord(
            type.key(namespace: path.namespace, name: name))
        else {
          throw .notFound(type, name)
        }
        if type.plural == "pods", StoredValue(record.value).object?[path: "spec", "nodeName"] == nil
        {
          throw .badRequest("pod \(name) does not have a host assigned")
        }
        throw APIError(
          501, "NotImplemented",
          "\(path.resource.name) is not served here: this server does not reach nodes")
      } catch {
        var error = error
        error.warnings = warnings
        self.reject(error)
      }
    }
  }
}
