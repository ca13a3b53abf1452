internal import ArgumentParser
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonClient
internal import KeelsonPrimitives
internal import KeelsonSourceClients

/// The flags that name the CAs for a new kubeconfig.
struct SigningOptions: ParsableArguments {
  @Option(
    valueName: "file", help: "The members' own CA, if they have this flag.", completion: .file())
  var kubeCaFile: String?

  @Option(valueName: "file", help: "The private key for --kube-ca-file.", completion: .file())
  var kubeCaKeyFile: String?

  @Option(
    valueName: "file", help: "The CA that verifies the server, if members have --tls-cert-file.",
    completion: .file())
  var certificateAuthority: String?

  func issuer(in store: KeelsonStore) async throws -> UserIssuer {
    UserIssuer(store: store, authorities: try await authorities(in: store))
  }

  private func authorities(in store: KeelsonStore) async throws -> CABundle {
    guard (kubeCaFile == nil) == (kubeCaKeyFile == nil) else {
      throw Failure.badArguments("--kube-ca-file and --kube-ca-key-file must be given together")
    }
    if let kubeCaFile, let kubeCaKeyFile {
      return try CABundle(certificateFile: kubeCaFile, keyFile: kubeCaKeyFile)
    }
    guard let stored = try await store.content(at: StoredCA.key, StoredCA.init)?.value else {
      throw Failure(
        .error, "the cluster has no CA for users: no member serves the Kubernetes API yet")
    }
    guard stored.isInUse, let bundle = CABundle(stored) else {
      throw Failure.badArguments(
        "this cluster's CA is not in the store: give --kube-ca-file and --kube-ca-key-file")
    }
    return bundle
  }
}

/// Issues the client certificates of users.
struct UserIssuer {
  let store: KeelsonStore
  let authorities: CABundle

  /// - Parameter seconds: the validity, or nil for the default.
  func issue(_ name: String, groups: [String], seconds: Int64? = nil) async throws -> CertifiedKey {
    let revocations = try await store.content(at: StoredRevocations.key, StoredRevocations.init)
    let pair: CertifiedKey
    do throws(CertificateError) {
      let usual = try CertificateDays.usualSeconds(by: authorities.clientSigner.certificate)
      var description = CertificateDescription(
        commonName: name, usage: [.client], validSeconds: seconds ?? usual)
      description.organizations = groups
      description.minNotBefore = revocations?.value.minNotBefore(of: ByteString(name)) ?? 0
      pair = try CertificateIssuer.issue(description, by: authorities.clientSigner)
    } catch { throw Failure(.badArguments, "\(error)") }

    // The member's audit log records this read, and a blocking log that cannot do so stops the command.
    _ = try await store.client.get(StoredCA.issuedPrefix + pair.certificate)
    await record(pair.certificate)
    return pair
  }

  /// Only warns of a failure, because a full store must not lock its administrators out.
  private func record(_ certificate: Bytes) async {
    guard let issued = IssuedCertificate(pem: certificate, origin: "keelsonctl") else { return }
    let outdated = IssuedCertificate.outdated(at: WallClock.seconds)
    var transaction = Transaction()
    transaction.success = [
      .put(PutRequest(issued.key, issued.encoded)),
      .delete(DeleteRequest(.range(outdated.key, upTo: outdated.end))),
    ]
    do { _ = try await store.client.commit(transaction) } catch {
      Output.writeError("Warning: 'kube users' will not list this certificate: \(error.message)\n")
    }
  }
}
