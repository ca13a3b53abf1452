internal import KeelsonCommandRuntime
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import Logging

/// The listeners of `--listen-kube-urls`.
struct KubernetesListeners {
  let settings: ServerSettings
  let files: KubernetesFiles
  let logger: Logger

  func open(for api: KubernetesAPI, on server: HTTPServer) async throws {
    let configuration = configuration(for: api)
    for point in ListenerGroup.all(settings.kubernetesURLs) {
      let bound = try await point.bind(server, configuration, flag: "listen-kube-urls")
      logger.info(
        "serving the Kubernetes API",
        metadata: [
          "url": "\(point.urls[0].text)", "address": "\(bound)",
          "try": "kubectl --kubeconfig \(ShellWord.quoted(files.administratorFile)) get namespaces",
        ])
    }
  }

  private var tls: TLSConfiguration {
    var tls = files.tls
    tls.minimumVersion = settings.tlsOptions.minimumVersion
    tls.maximumVersion = settings.tlsOptions.maximumVersion
    tls.cipherSuites = settings.tlsOptions.cipherSuites
    tls.otherAuthorityFile = settings.kubernetesAccess.clientCAFile
    tls.crlFile = settings.kubernetesAccess.crlFile
    tls.namesClientCAs = true
    tls.namedAuthorityFile = settings.kubernetes.proxy.frontProxyCAFile.map(String.init)
    return tls
  }

  private func configuration(for api: KubernetesAPI) -> ServerConfiguration {
    var configuration = ServerConfiguration()
    configuration.http = api
    configuration.tls = tls
    configuration.explainsTLSToPlainText = true
    let times = TLSFileTimes(tls)
    configuration.tlsGeneration = { times.generation }
    configuration.maxBodyBytes = KubernetesLimits.objectBodyBytes
    configuration.largeBodyLimit = { KubernetesAPI.largeBodyLimit(for: $0) }
    // client-go pings idle connections every 30 seconds.
    configuration.keepalive.permitsPingsWithoutCalls = true
    configuration.bodyTooLargeResponse = KubernetesAPI.bodyTooLargeResponse
    configuration.onTLSProblem = { [logger] problem in
      logger.warning("a TLS connection with a client failed", metadata: ["error": "\(problem)"])
    }
    configuration.logConnections(to: logger)
    return configuration
  }
}
