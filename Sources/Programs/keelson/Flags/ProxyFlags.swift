internal import KeelsonAuthentication
internal import KeelsonAuthorization
internal import KeelsonCertificates
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonProxy

extension FlagDefinition {
  static let proxying = [
    works(
      "enable-proxying", .boolean, "true", .proxying,
      "Serves logs, exec, port forwarding, the proxy subresources and aggregated APIs. Turn it off for a store without nodes."
    ),
    works(
      "proxy-allow-loopback", .boolean, "false", .proxying,
      "Lets proxied requests reach loopback addresses."),
    works(
      "proxy-idle-timeout", .duration, "4h", .proxying,
      "Ends a proxied request after this long without data."),
    works(
      "kubelet-timeout", .duration, "5s", .proxying,
      "Timeout for connecting to a kubelet or another backend."),
    works(
      "kubelet-preferred-address-types", .list,
      "InternalIP,ExternalIP,Hostname,InternalDNS,ExternalDNS", .proxying,
      "Which of a Node's addresses is used."),
    works(
      "kubelet-certificate-authority", .text, "", .proxying,
      "CAs of the kubelets' serving certificates, PEM. By default kubelets are not verified."),
    works(
      "kubelet-client-certificate", .text, "", .proxying,
      "Client certificate for kubelets, PEM. By default the member issues one."),
    works(
      "kubelet-client-key", .text, "", .proxying, "Private key for --kubelet-client-certificate."),
    works(
      "proxy-client-cert-file", .text, "", .proxying,
      "Client certificate for extensions, PEM. By default the member issues one."),
    works(
      "proxy-client-key-file", .text, "", .proxying, "Private key for --proxy-client-cert-file."),
    works(
      "enable-aggregator-routing", .boolean, "true", .proxying,
      "Calls extensions at their endpoints, not at their ClusterIP."),
    works(
      "requestheader-client-ca-file", .text, "", .proxying,
      "CAs of front proxies, which may name any user in headers, PEM."),
    works(
      "requestheader-allowed-names", .list, "", .proxying,
      "Common names of front proxies. Empty allows any."),
    works(
      "requestheader-username-headers", .list, "", .proxying,
      "Headers with the user's name, such as X-Remote-User."),
    works("requestheader-uid-headers", .list, "", .proxying, "Headers with the user's UID."),
    works("requestheader-group-headers", .list, "", .proxying, "Headers with the user's groups."),
    works(
      "requestheader-extra-headers-prefix", .list, "", .proxying,
      "Prefixes of headers with further attributes."),
  ]
}

extension ProxyOptions {
  init(_ values: FlagValues) throws(FlagError) {
    self.init()
    isEnabled = values.flag("enable-proxying")
    rules.allowsLoopback = values.flag("proxy-allow-loopback")
    routesToEndpoints = values.flag("enable-aggregator-routing")
    idleSeconds = try values.timeout("proxy-idle-timeout")
    connectSeconds = try values.timeout("kubelet-timeout")

    addressTypes = values.list("kubelet-preferred-address-types").map(ByteString.init)
    let known = ["Hostname", "InternalDNS", "InternalIP", "ExternalDNS", "ExternalIP"]
    guard addressTypes.contains(where: known.map(ByteString.init).contains) else {
      throw FlagError(
        description:
          "--kubelet-preferred-address-types needs one of \(known.joined(separator: ", "))")
    }

    kubeletCAFile = try values.caFile("kubelet-certificate-authority")
    kubeletFiles = try values.keyPair("kubelet-client-certificate", "kubelet-client-key")
    extensionFiles = try values.keyPair("proxy-client-cert-file", "proxy-client-key-file")

    frontProxyCAFile = try values.caFile("requestheader-client-ca-file").map(ByteString.init)
    frontProxy.allowedNames = values.list("requestheader-allowed-names").map(ByteString.init)
    frontProxy.usernameHeaders = values.list("requestheader-username-headers").map(ByteString.init)
    frontProxy.uidHeaders = values.list("requestheader-uid-headers").map(ByteString.init)
    frontProxy.groupHeaders = values.list("requestheader-group-headers").map(ByteString.init)
    frontProxy.extraPrefixes = values.list("requestheader-extra-headers-prefix").map(
      ByteString.init)
  }
}

extension AddressRules {
  mutating func protectListeners(of settings: ServerSettings) {
    func ports(_ urls: [ListenURL]) -> Set<Int> {
      Set(urls.compactMap { if case .tcp(_, let port) = $0.address { port } else { nil } })
    }
    storePorts = ports(settings.clientURLs + settings.httpURLs + settings.peers.listenURLs)
    otherPorts = ports(settings.metricsURLs + settings.kubernetesURLs)
  }
}

extension FlagValues {
  fileprivate func timeout(_ name: String) throws(FlagError) -> Double {
    let seconds = Double(nanoseconds(name)) / 1e9
    if seconds < 1 { throw FlagError(description: "--\(name) must be at least 1s") }
    return seconds
  }

  fileprivate func caFile(_ name: String) throws(FlagError) -> String? {
    if text(name).isEmpty { return nil }
    do { _ = try CABundle.certificates(in: text(name)) } catch {
      throw FlagError(description: "--\(name): \(error)")
    }
    return text(name)
  }

  fileprivate func keyPair(_ certificate: String, _ key: String) throws(FlagError) -> (
    certificate: String, key: String
  )? {
    guard text(certificate).isEmpty == text(key).isEmpty else {
      throw FlagError(description: "--\(certificate) and --\(key) must be given together")
    }
    if text(key).isEmpty { return nil }
    do { _ = try CABundle.chain(in: text(certificate), keyFile: text(key)) } catch {
      throw FlagError(description: "--\(certificate): \(error)")
    }
    return (text(certificate), text(key))
  }
}
