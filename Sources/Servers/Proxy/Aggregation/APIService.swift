internal import KeelsonAPIMachinery
internal import KeelsonControllers
internal import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonRequests
package import KeelsonSerialization

/// An APIService that names an extension API server.
package struct APIService: Hashable, Sendable {
  package static let prefix = ResourceType.builtIn("apiservices").prefix()
  private static let slices = ResourceType.builtIn("endpointslices")

  let spec: Value
  /// Whether the leader has found it available.
  let isReportedAvailable: Bool

  /// Returns nil for a local APIService.
  package init?(_ record: StoredRecord) {
    guard let object = StoredValue(record.value).object, let spec = object["spec"],
      spec["service"] != nil
    else { return nil }
    self.spec = spec
    isReportedAvailable = object.list("status", "conditions").contains {
      $0["type"] == "Available" && $0["status"] == "True"
    }
  }

  var group: ByteString { spec.string("group") }
  var version: ByteString { spec.string("version") }
  var name: ByteString { "\(version).\(group)" }
  var path: ByteString { "/apis/\(group)/\(version)" }

  /// Returns at least one backend, in a stable order.
  func backends(in view: any StoreView, atEndpoints: Bool) throws(ExtensionAvailability)
    -> [Backend]
  {
    let (namespace, name) = (spec.string("service", "namespace"), spec.string("service", "name"))
    let port = spec.number("service", "port", or: 443)
    let title = "service/\(name) in \(GoText.quoted(namespace))"
    let bundle =
      spec["insecureSkipTLSVerify"] == true ? nil : Base64.decoded(spec.string("caBundle")) ?? []
    func backend(_ host: ByteString, _ port: Int64) -> Backend {
      Backend(
        host: host, port: Int(port), tls: .frontProxy(caBundle: bundle),
        serviceName: "\(name).\(namespace).svc")
    }

    let service: Value?
    let slices: [Value]
    do throws(StoreFailure) {
      service = try view.record(ResourceType.services.key(namespace: namespace, name: name))
        .flatMap { StoredValue($0.value).object?["spec"] }
      slices = try view.records(below: Self.slices.prefix(namespace: namespace))
        .compactMap { StoredValue($0.value).object }
        .filter { $0.string("metadata", "labels", "kubernetes.io/service-name") == name }
    } catch {
      throw .init("ServiceAccessError", "\(title) cannot be checked due to: \(error.message)")
    }

    guard let service else { throw .init("ServiceNotFound", "\(title) is not present") }
    if service["type"] == "ExternalName" { return [backend(service.string("externalName"), port)] }
    guard
      let portName = service.list("ports").first(where: { $0.number("port") == port })?.string(
        "name")
    else { throw .init("ServicePortError", "\(title) is not listening on port \(port)") }
    if slices.isEmpty {
      throw .init("EndpointsNotFound", "cannot find endpointslices for \(title)")
    }

    let ready = slices.flatMap { WebhookAddress.readyEndpoints(in: $0, portName: portName) }
    if ready.isEmpty {
      throw .init(
        "MissingEndpoints",
        "endpointslices for \(title) have no addresses with port name \(GoText.quoted(portName))")
    }
    let clusterIP = service.string("clusterIP")
    if !atEndpoints, IPAddressText.isValid(clusterIP) { return [backend(clusterIP, port)] }
    return ready.map { backend($0.host, Int64($0.port)) }
  }
}
