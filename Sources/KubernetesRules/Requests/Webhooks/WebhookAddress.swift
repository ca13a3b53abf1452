internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives
public import KeelsonSerialization

/// The parsed `clientConfig` of a webhook: its endpoint and CA bundle.
public struct WebhookAddress: Hashable, Sendable {
  private struct Service: Hashable {
    var namespace: ByteString
    var name: ByteString
  }

  /// The HTTP authority of requests: the host and an optional port.
  public let authority: ByteString
  /// The CA certificates in PEM; empty for the system's trust roots.
  public let caBundle: Bytes
  /// The webhook's Service; nil if it is configured with a URL.
  private let service: Service?
  package let host: ByteString
  package let port: Int
  private let path: ByteString

  private static let services = ResourceType.builtIn("services")
  private static let slices = ResourceType.builtIn("endpointslices")

  public init(_ client: Value) {
    caBundle = Base64.decoded(client.string("caBundle")) ?? []
    if let reference = client["service"] {
      let service = Service(
        namespace: reference.string("namespace"), name: reference.string("name"))
      self.service = service
      host = "\(service.name).\(service.namespace).svc"
      port = HTTPSAddress.port(reference["port"]?.integerValue ?? 443)
      authority = "\(host):\(port)"
      path = Self.cleaned(HTTPSAddress.escaped(reference.string("path")))
      return
    }
    service = nil
    let address = HTTPSAddress(client.string("url"))
    (authority, host, port) = (address.authority, address.host, address.port)
    path = Self.cleaned(address.path)
  }

  /// Removes empty and dot segments, like kube-apiserver. Go's servers would redirect the call, which then fails.
  private static func cleaned(_ path: ByteString) -> ByteString {
    var segments: [ByteSubstring] = []
    for segment in path.split(separator: "/") where segment != "." {
      if segment == ".." { _ = segments.popLast() } else { segments.append(segment) }
    }
    return "/" + segments.joined(separator: "/")
  }

  /// The TLS server name, if it differs from the host that is dialed.
  public var serverName: ByteString? { service == nil ? nil : host }

  /// Returns the request path with the `timeout` parameter.
  public func path(timeoutSeconds: Int64) -> ByteString { "\(path)?timeout=\(timeoutSeconds)s" }

  // MARK: Services

  /// The keys of the records that `resolve` needs. A key that ends with a slash is a prefix.
  public var requiredKeys: [Bytes] {
    guard let service else { return [] }
    return [
      Self.services.key(namespace: service.namespace, name: service.name),
      Self.slices.prefix(namespace: service.namespace),
    ]
  }

  /// Returns the host and port to dial.
  ///
  /// A Service resolves to one of its ready endpoints, because its ClusterIP works only on hosts that run kube-proxy.
  /// - Parameter records: the records at `requiredKeys`.
  /// - Parameter random: selects one of several endpoints.
  public func resolve(
    _ records: [StoredRecord], random: UInt64
  ) throws(WebhookFailure) -> (host: ByteString, port: Int) {
    guard let service else { return (host, port) }
    let key = Self.services.key(namespace: service.namespace, name: service.name)
    let title = GoText.quoted(service.name)
    guard let spec = records.first(where: { $0.key == key })?.read?["spec"] else {
      throw WebhookFailure("service \(title) not found")
    }
    if spec["type"] == "ExternalName" { return (spec.string("externalName"), port) }
    let number = Int64(port)
    guard let entry = spec.list("ports").first(where: { $0["port"]?.integerValue == number }) else {
      throw WebhookFailure("no service port \(port) found for service \(title)")
    }
    var endpoints: [(host: ByteString, port: Int)] = []
    for slice in records.lazy.filter({ $0.key != key }).compactMap(\.read)
    where slice[path: "metadata", "labels", "kubernetes.io/service-name"]?.string == service.name {
      endpoints += Self.readyEndpoints(in: slice, portName: entry.string("name"))
    }
    if endpoints.isEmpty { throw WebhookFailure("no endpoints available for service \(title)") }
    return endpoints[Int(random % UInt64(endpoints.count))]
  }

  package static func readyEndpoints(in slice: Value, portName: ByteString) -> [(
    host: ByteString, port: Int
  )] {
    let entry = slice.list("ports").first { $0.string("name") == portName }
    guard let port = entry?["port"]?.integerValue else { return [] }
    return slice.list("endpoints").filter { $0["conditions"]?["ready"] != false }
      .compactMap { $0.list("addresses").first?.string }.map { ($0, HTTPSAddress.port(port)) }
  }
}

/// The reason why a webhook call gave no usable response.
public struct WebhookFailure: Error, Hashable, Sendable {
  /// The message in kube-apiserver's wording.
  public let message: ByteString
  /// The HTTP status code that kube-apiserver attributes to the failure.
  public let code: Int

  public init(_ message: ByteString, code: Int = 400) {
    self.message = message
    self.code = code
  }
}

extension StoredRecord {
  /// The decoded object; nil if the record is undecodable.
  fileprivate var read: Value? { StoredValue(value).object }
}
