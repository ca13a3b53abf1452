package import KeelsonAuthentication
package import KeelsonCertificates
internal import KeelsonCommandRuntime
package import KeelsonDocuments
package import KeelsonHTTPTransport
package import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
package import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSourceClients
internal import KeelsonURLs

/// Adds a user through the Kubernetes API, with a CertificateSigningRequest (CSR).
package struct APIEnrollment: UserEnrollment {
  package let servers: [String]
  package let proxy: HTTPProxy?

  private let client: APIClient
  /// The CAs that verify the server; empty for those of the system.
  private let trusted: Bytes
  private var serverName: String?
  private var proxyURL: String?

  private static let requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests"
  private static let signingSeconds = 30

  /// - Parameter server: replaces the client's server, with its name and proxy.
  package init(_ client: APIClient, _ signing: SigningFiles, server: String?) throws {
    let access = client.access
    guard signing.certificate == nil, signing.key == nil else {
      throw Failure.badArguments(
        "--kube-ca-file is for the etcd API; through the Kubernetes API, the cluster signs")
    }
    guard server != nil || access.server.isSecure else {
      throw Failure.badArguments(
        "\(access.server.authority) has no TLS, which a user's certificate needs: give --server")
    }
    guard signing.serverCA != nil || access.verifiesServer else {
      throw Failure.badArguments(
        "your kubeconfig has no CA to pass on to the user: give --certificate-authority")
    }

    self.client = client
    trusted = try signing.serverCA.map(CABundle.certificates) ?? access.authorities
    servers = [server ?? "https://\(access.server.authority)\(access.server.path)"]
    proxy = server == nil ? access.proxy : nil
    guard server == nil else { return }

    serverName = access.serverName
    if let url = access.proxyURL.map({ SplitURL(ByteString($0)) }) {
      proxyURL = "\(url.scheme ?? "http")://\(url.hostAndPort)"
      if url.userInfo != nil {
        UserCreation.say(
          "Note: your login for the proxy is not passed on; add the user's to proxy-url")
      }
    }
  }

  package func source() -> any ObjectSource { APISource(client) }

  package func kubeconfig(for user: String, _ pair: CertifiedKey, at server: String) -> Kubeconfig {
    var kubeconfig = Kubeconfig(
      server: ByteString(server), caCertificate: trusted, user: ByteString(user),
      certificate: pair.certificate, privateKey: pair.privateKey)
    kubeconfig.serverName = serverName.map(ByteString.init)
    kubeconfig.proxyURL = proxyURL.map(ByteString.init)
    return kubeconfig
  }

  package func create(binding: Value, isDryRun: Bool) async throws {
    let path = APIClient.path(
      binding.string("apiVersion"), "rolebindings", in: binding.string("metadata", "namespace"))
    _ = try await client.object("POST", path, binding, query: isDryRun ? [("dryRun", "All")] : [])
  }

  package func issue(_ request: UserRequest) async throws -> CertifiedKey {
    let (pem, privateKey): (Bytes, Bytes)
    do {
      (pem, privateKey) = try CertificateRequest.make(
        commonName: request.name, organizations: request.groups)
    } catch { throw Failure.badArguments("\(error)") }

    let created: Value
    do {
      created = try await client.object("POST", Self.requests, Self.object(pem, request.seconds))
    } catch var refusal as Failure where request.groups.contains("system:masters") {
      // The admission plugin CertificateSubjectRestriction refuses this group to every user.
      refusal.advice = """
        Leave out that group, and bind the role cluster-admin with 'kubectl create \
        clusterrolebinding NAME --clusterrole cluster-admin --user NAME'.
        """
      throw refusal
    }

    let path = "\(Self.requests)/\(percentEncoded(String(created.string("metadata", "name"))))"
    do {
      _ = try await client.object("PUT", path + "/approval", Self.approved(created))
      return CertifiedKey(certificate: try await certificate(at: path), privateKey: privateKey)
    } catch {
      // The private key is dropped, so the CSR is useless. If it stays, it expires within a day.
      _ = try? await client.send("DELETE", path)
      throw error
    }
  }

  private static func object(_ request: Bytes, _ seconds: Int64?) -> Value {
    let spec = Value.object([
      "request": .string(ByteString(Base64.encoded(request))),
      "signerName": "kubernetes.io/kube-apiserver-client", "usages": .array(["client auth"]),
    ])
    // The field has 32 bits.
    let expiration = seconds.map { Value.integer(min($0, Int64(Int32.max))) }
    return .object([
      "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest",
      "metadata": .object(["generateName": "keelson-user-"]),
      "spec": spec.with("expirationSeconds", expiration),
    ])
  }

  private static func approved(_ request: Value) -> Value {
    let condition = Value.object(["type": "Approved", "status": "True", "reason": "KeelsonUser"])
    return request.with(path: ["status", "conditions"], .array([condition]))
  }

  /// Waits until the CSR is signed.
  private func certificate(at path: String) async throws -> Bytes {
    let deadline = ContinuousClock.now + .seconds(Self.signingSeconds)
    while ContinuousClock.now < deadline {
      let request = try await client.object("GET", path)
      if let pem = Base64.decoded(request.string("status", "certificate")), !pem.isEmpty {
        return pem
      }

      let conditions = request.list("status", "conditions")
      if let failure = conditions.first(where: { $0["type"] == "Failed" }) {
        let reason = TerminalText.printable(failure.string("message"))
        throw Failure(.error, "the cluster has not signed the certificate: \(reason)")
      }
      try await Task.sleep(for: .milliseconds(100))
    }
    throw Failure(
      .error,
      "the cluster has not signed the approved CertificateSigningRequest within "
        + "\(Self.signingSeconds) seconds; a kube-apiserver needs a kube-controller-manager with "
        + "--cluster-signing-cert-file for that")
  }
}

extension APIClient {
  /// Sends a request, and returns the object in its response.
  /// - Throws: the server's message, unless the request succeeds.
  func object(
    _ method: String, _ path: String, _ body: Value? = nil, query: [(String, String)] = []
  )
    async throws -> Value
  {
    let response = try await send(method, path, query: query, body: body?.json ?? [])
    guard response.status < 300 else {
      let message = TerminalText.printable(response.body.string("message"))
      throw Failure(.error, "\(message) (status \(response.status))")
    }
    return response.body
  }
}
