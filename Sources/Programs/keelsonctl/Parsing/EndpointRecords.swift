internal import KeelsonServiceRecords

/// Discovers endpoints through DNS SRV records: `--discovery-srv` and `--discovery-srv-name`.
struct EndpointRecords {
  var domain: String
  /// Appended to the service names after a hyphen.
  var suffix: String?
  /// Whether endpoints without TLS are accepted.
  var acceptsPlain: Bool
  var records: (_ service: String) throws(ServiceLookupError) -> [ServiceRecord]

  init(domain: String, suffix: String?, acceptsPlain: Bool) {
    self.domain = domain
    self.suffix = suffix
    self.acceptsPlain = acceptsPlain
    records = { (service) throws(ServiceLookupError) in
      try ServiceLookup.records(of: service, in: domain)
    }
  }

  /// Returns the discovered URLs, https first, and the insecure ones that are ignored.
  func endpoints() throws(Failure) -> (used: [String], ignored: [String]) {
    let ending = suffix.map { $0.isEmpty ? "" : "-" + $0 } ?? ""
    var used: [String] = []
    var ignored: [String] = []
    var problems: [String] = []
    for (scheme, service) in [("https", "etcd-client-ssl"), ("http", "etcd-client")] {
      do throws(ServiceLookupError) {
        let urls = try records(service + ending).map { "\(scheme)://\($0.address)" }
        if scheme == "https" || acceptsPlain { used += urls } else { ignored += urls }
      } catch {
        problems.append("\(error)")
      }
    }
    if used.isEmpty, ignored.isEmpty {
      throw .badArguments("--discovery-srv: \(problems.joined(separator: "; "))")
    }
    return (used, ignored)
  }
}
