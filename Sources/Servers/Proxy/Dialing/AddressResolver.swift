internal import Dispatch
internal import Glibc
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonServiceRecords
internal import Synchronization

/// Turns a host into the IP addresses to connect to. It resolves a name once and checks the result,
/// because a second lookup could return another one (CVE-2020-8562).
final class AddressResolver: Sendable {
  enum Failure: Error, Equatable {
    case refused(ByteString)
    case unresolved(ByteString)

    var message: ByteString {
      switch self {
      case .refused(let reason): "address not allowed: \(reason)"
      case .unresolved(let host): "the name \(host) cannot be resolved"
      }
    }
  }

  private let rules: AddressRules
  private let members: @Sendable () -> [(host: ByteString, port: Int)]
  private let lookUp: @Sendable (ByteString) -> Set<ByteString>
  /// The callers that wait for each name.
  private let lookups = Mutex<[ByteString: [CheckedContinuation<[ByteString], Never>]]>([:])

  /// - Parameter members: returns the etcd and peer addresses that the members advertise.
  init(
    _ rules: AddressRules, members: @escaping @Sendable () -> [(host: ByteString, port: Int)],
    lookUp: @escaping @Sendable (ByteString) -> Set<ByteString> = {
      Set(ServiceLookup.addresses(of: String($0)).map(ByteString.init))
    }
  ) {
    (self.rules, self.members, self.lookUp) = (rules, members, lookUp)
  }

  /// Returns at least one address, if all addresses of the host are allowed.
  func addresses(of host: ByteString, port: Int) async throws(Failure) -> [ByteString] {
    let members = members()
    var rules = rules
    rules.storePorts.formUnion(members.map(\.port))

    var own: [IPAddress] = []
    var isOwnComplete = true
    for name in Set(members.map(\.host)) where rules.isMemberPort(port) {
      let found = await resolve(name).compactMap { IPAddress($0) }
      own += found
      if found.isEmpty { isOwnComplete = false }
    }

    let found = await resolve(host)
    if found.isEmpty { throw .unresolved(host) }
    return try found.map { (text) throws(Failure) in
      guard let address = IPAddress(text) else { throw .refused(text) }
      let refusal = rules.refusal(of: address, port: port) {
        !isOwnComplete || own.contains($0) || Self.isLocal($0)
      }
      if let refusal {
        throw .refused("\(Endpoint.tcp(host: String(text), port: port)): \(refusal)")
      }
      return address.text
    }
  }

  private func resolve(_ host: ByteString) async -> [ByteString] {
    if IPAddress(host) != nil { return [host] }
    return await withCheckedContinuation { caller in
      let position = lookups.withLock { lookups -> Int? in
        if lookups[host] == nil, lookups.count >= ProxyLimits.proxyLookups { return nil }
        lookups[host, default: []].append(caller)
        return lookups[host]?.count
      }
      guard let position else { return caller.resume(returning: []) }
      if position > 1 { return }

      // Each queue gets a thread, so a slow name delays no other.
      DispatchQueue(label: "keelson-lookup").async {
        let found = self.lookUp(host).sorted()
        for caller in self.lookups.withLock({ $0.removeValue(forKey: host) }) ?? [] {
          caller.resume(returning: found)
        }
      }
    }
  }

  /// Returns whether this machine may have the address. Listing the interfaces would need netlink,
  /// which the systemd unit forbids.
  private static func isLocal(_ address: IPAddress) -> Bool {
    var hints = unsafe addrinfo()
    unsafe hints.ai_flags = AI_NUMERICHOST
    var list: UnsafeMutablePointer<addrinfo>?
    guard unsafe getaddrinfo(String(address.text), nil, &hints, &list) == 0,
      let entry = unsafe list?.pointee
    else { return true }
    defer { unsafe freeaddrinfo(list) }

    let descriptor = unsafe socket(entry.ai_family, Int32(SOCK_DGRAM.rawValue), 0)
    defer { close(descriptor) }
    return unsafe bind(descriptor, entry.ai_addr, entry.ai_addrlen) == 0 || errno != EADDRNOTAVAIL
  }
}
