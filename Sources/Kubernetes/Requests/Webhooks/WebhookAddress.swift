internal import APIMachinery
public import Documents
public import Primitives
public import Serialization

/// Where a webhook is, and how it is known.
public struct WebhookAddress: Hashable, Sendable {
  private struct Service: Hashable {
    var namespace: String
    var name: String
  }

  /// The host, and the port if one is named: what requests are addressed to.
  public let authority: String
  /// The certificates of the authorities by which it is known, in PEM; empty: those that the system trusts.
  public let caBundle: Bytes
  /// The service behind which it is; nil: the host leads to it.
  private let service: Service?
  private let host: String
  private let port: Int
  private let path: String

  private static let services = ResourceType.builtIn("services")
  private static let slices = ResourceType.builtIn("endpointslices")

  /// Reads a `clientConfig`.
  public init(_ client: Value) {
    caBundle = Base64.decoded(client.text("caBundle")) ?? []
    if let reference = client["service"] {
      let service = Service(
        namespace: reference.text("namespace"), name: reference.text("name"))
      self.service = service
      host = "\(service.name).\(service.namespace).svc"
      port = HTTPSAddress.port(reference["port"]?.integerValue ?? 443)
      authority = "\(host):\(port)"
      path = HTTPSAddress.escaped(reference.text("path"))
      return
    }
    service = nil
    let address = HTTPSAddress(client.text("url"))
    (authority, host, port, path) = (address.authority, address.host, address.port, address.path)
  }

  /// The name that the certificate must have, where it is not that of the host that is connected to.
  public var serverName: String? { service == nil ? nil : host }

  /// The path of a request, which tells how long an answer is waited for.
  public func path(timeoutSeconds: Int64) -> String { "\(path)?timeout=\(timeoutSeconds)s" }

  // MARK: Services

  /// Keys of the records that tell where it is; one that ends with a slash stands for all behind it.
  public var requiredKeys: [Bytes] {
    guard let service else { return [] }
    return [
      Self.services.key(namespace: service.namespace, name: service.name),
      Self.slices.prefix(namespace: service.namespace),
    ]
  }

  /// Where to connect to.
  ///
  /// A service's endpoints are asked themselves: its own address leads somewhere only where a kube-proxy is.
  /// - Parameter records: those of `requiredKeys`.
  /// - Parameter random: chooses one of several endpoints.
  public func resolve(
    _ records: [StoredRecord], random: UInt64
  ) throws(WebhookFailure) -> (host: String, port: Int) {
    guard let service else { return (host, port) }
    let key = Self.services.key(namespace: service.namespace, name: service.name)
    let title = GoText.quoted(service.name)
    guard let spec = records.first(where: { $0.key == key })?.read?["spec"] else {
      throw WebhookFailure("service \(title) not found")
    }
    if spec["type"] == "ExternalName" { return (spec.text("externalName"), port) }
    let number = Int64(port)
    guard let entry = spec.list("ports").first(where: { $0["port"]?.integerValue == number }) else {
      throw WebhookFailure("no service port \(port) found for service \(title)")
    }
    var endpoints: [(host: String, port: Int)] = []
    for slice in records.lazy.filter({ $0.key != key }).compactMap(\.read)
    where slice[path: "metadata", "labels", "kubernetes.io/service-name"]?.text == service.name {
      let ports = slice.list("ports").filter { $0.text("name") == entry.text("name") }
      guard let port = ports.first?["port"]?.integerValue else { continue }
      for endpoint in slice.list("endpoints") where endpoint["conditions"]?["ready"] != false {
        endpoints += endpoint.list("addresses").prefix(1).compactMap(\.text)
          .map { ($0, HTTPSAddress.port(port)) }
      }
    }
    if endpoints.isEmpty { throw WebhookFailure("no endpoints available for service \(title)") }
    return endpoints[Int(random % UInt64(endpoints.count))]
  }
}

/// Why a webhook has given no answer that counts.
public struct WebhookFailure: Error, Hashable, Sendable {
  /// What happened, in the words that people know from kube-apiserver.
  public let message: String
  /// The HTTP status that stands for it, as kube-apiserver counts it.
  public let code: Int

  /// Says what happened.
  public init(_ message: String) { self.init(message, code: 400) }

  public init(_ message: String, code: Int) {
    self.message = message
    self.code = code
  }
}

extension StoredRecord {
  /// The object in the record; nil if there is none that can be read.
  fileprivate var read: Value? { StoredValue(value).object }
}
