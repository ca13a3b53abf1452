internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonServiceRecords

/// Discovers members through DNS SRV records: `--discovery-srv` and `--discovery-srv-name`.
struct DNSDiscovery: Sendable {
  var domain: String
  /// Appended to the service names after a hyphen, unless empty.
  var suffix: String
  var records: @Sendable (_ service: String) throws(ServiceLookupError) -> [ServiceRecord]
  var addresses: @Sendable (_ host: String) -> Set<String> = {
    ServiceLookup.addresses(of: $0)
  }

  init(domain: String, suffix: String) {
    self.domain = domain
    self.suffix = suffix
    records = { (service) throws(ServiceLookupError) in
      try ServiceLookup.records(of: service, in: domain)
    }
  }

  /// Returns the members in the SRV records. Each is named after its URL, so that all members compute the same list. A
  /// member publishes its real name once it has started.
  func members() throws(FlagError) -> [InitialMember] {
    let ending = suffix.isEmpty ? "" : "-" + suffix
    var urls: [String] = []
    var problems: [String] = []
    for (scheme, service) in [("https", "etcd-server-ssl"), ("http", "etcd-server")] {
      do throws(ServiceLookupError) {
        urls += try records(service + ending).map { "\(scheme)://\($0.address)" }
      } catch {
        problems.append("\(error)")
      }
    }
    guard !urls.isEmpty else {
      throw FlagError(description: "--discovery-srv: \(problems.joined(separator: "; "))")
    }
    return Set(urls).sorted().map { InitialMember(name: $0, peerURLs: [$0]) }
  }

  /// Returns this member's URL among `urls`: an advertised URL, or one that resolves to the same address.
  func own(of urls: [String], advertised: [String]) throws(FlagError) -> String {
    if let own = urls.first(where: advertised.contains) { return own }
    var near: String?
    for known in advertised.map({ SplitURL(ByteString($0.lowercased())) }) where known.port != nil {
      let addresses = addresses(String(known.host))
      for url in urls {
        let other = SplitURL(ByteString(url.lowercased()))
        guard other.port == known.port,
          other.host == known.host
            || !self.addresses(String(other.host)).isDisjoint(with: addresses)
        else { continue }
        if other.scheme == known.scheme { return url }
        near = url
      }
    }
    let mine = advertised.joined(separator: ",")
    if let near {
      throw FlagError(
        description: "--discovery-srv has \(near) for this member, and"
          + " --initial-advertise-peer-urls \(mine): the schemes differ")
    }
    throw FlagError(
      description: "--discovery-srv: cannot find the local member among the SRV records of"
        + " \(domain), \(urls.joined(separator: ",")); --initial-advertise-peer-urls is \(mine)")
  }
}
