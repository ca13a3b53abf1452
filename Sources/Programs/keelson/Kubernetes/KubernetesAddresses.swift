internal import Glibc
internal import KeelsonControllers
internal import KeelsonEncryption
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import Logging

/// The addresses and names under which clients reach a member's Kubernetes API.
struct KubernetesAddresses: Sendable {
  private let settings: ServerSettings
  private let member: Member
  /// The SANs from the flags, and the host name.
  private let names: [String]
  /// This member's endpoint in the `kubernetes` Service: the first listener that pods can reach.
  private(set) var endpoint: ServerRecord?

  init(_ settings: ServerSettings, of member: Member) {
    self.settings = settings
    self.member = member
    names =
      settings.kubernetesURLs.compactMap(\.host) + settings.kubernetesNames
      + [settings.advertisedAddress, Self.machine].compactMap { $0 }
    endpoint = findEndpoint(isVersion6: serviceRanges.kubernetesAddress.contains(":"))
  }

  /// The SANs of the serving certificate, besides the default ones.
  var hosts: [String] {
    let addresses = [serviceRanges.kubernetesAddress, endpoint?.address]
    return names + addresses.compactMap { $0.map(String.init) }
  }

  /// Returns the host and port of a listener, as discovery reports them.
  func serverAddress(of url: ListenURL) -> String {
    // Other machines reach a wildcard listener at the address that the Service `kubernetes` lists.
    let routed = url.host == nil ? endpoint.map { String($0.address) } : nil
    if let host = settings.advertisedAddress ?? routed, case .tcp(_, let port) = url.address {
      return "\(host.contains(":") ? "[\(host)]" : host):\(port)"
    }
    return url.reachable.split(separator: "/").last.map(String.init) ?? ""
  }

  func warnOfIgnoredRanges(_ logger: Logger) {
    let wanted = settings.kubernetes.serviceRanges.cidrs
    let stored = serviceRanges.defaults
    if wanted.starts(with: stored.prefix(wanted.count)) { return }
    logger.warning(
      "--service-cluster-ip-range has no effect, because the ServiceCIDR kubernetes exists",
      metadata: ["stored": "\(stored.joined(separator: ","))"])
  }

  /// The Service ranges in effect, or those of the flags if the store cannot be read.
  private var serviceRanges: ServiceRanges {
    let flags = settings.kubernetes.serviceRanges
    let store = DecryptingStore(member.store, settings.keys.encryption)
    return (try? store.serviceRanges(flags)) ?? ServiceRanges([], flags)
  }

  private func findEndpoint(isVersion6: Bool) -> ServerRecord? {
    if settings.standalone?.hasEndpoints == false { return nil }
    for url in settings.kubernetesURLs {
      guard case .tcp(_, let port) = url.address,
        let host = settings.advertisedAddress ?? url.host
          ?? DefaultRoute.sourceAddress(isVersion6: isVersion6),
        host.contains(":") == isVersion6,
        let record = ServerRecord(address: ByteString(host), port: Int64(port))
      else { continue }
      return record
    }
    return nil
  }

  /// The machine's host name; nil if it is not a valid DNS name, for example because it was never set.
  private static var machine: String? {
    var name = [CChar](repeating: 0, count: 256)
    guard unsafe gethostname(&name, 255) == 0 else { return nil }
    let bytes = name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }
    let text = String(decoding: bytes, as: UTF8.self)
    let isName = text.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
      (1...63).contains(label.utf8.count)
        && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
    }
    return isName ? text : nil
  }
}
