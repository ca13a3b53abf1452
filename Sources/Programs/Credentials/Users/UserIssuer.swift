internal import KeelsonAuthentication
package import KeelsonCertificates
internal import KeelsonClient
internal import KeelsonCommandRuntime
internal import KeelsonPrimitives
internal import KeelsonSourceClients

/// Issues the client certificates of users.
package struct UserIssuer {
  let store: KeelsonStore
  package let authorities: CABundle

  /// - Parameter seconds: the validity, or nil for the default.
  package func issue(_ name: String, groups: [String], seconds: Int64? = nil) async throws
    -> CertifiedKey
  {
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
