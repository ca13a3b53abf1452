package import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthentication
package import KeelsonAuthorization
internal import KeelsonCommandRuntime
internal import KeelsonDocuments
internal import KeelsonObjectSources
package import KeelsonPrimitives

/// A subject as the server would see it.
package struct ReviewedUser {
  package var info: UserInfo
  /// Says where groups come from that the caller has not named.
  package var note: ByteString?
  /// Says why the user may be in further groups that the store has a record of.
  package var doubt: String?
}

extension ReviewTarget {
  /// Groups come with a credential. Unless the caller names them, they are those of the user's
  /// valid certificates.
  package func user(_ subject: AccessSubject, in groups: [String]) async -> ReviewedUser {
    guard groups.isEmpty, subject.kind == "User", !source.traits.isOffline else {
      return ReviewedUser(info: subject.user(in: groups.map(ByteString.init)))
    }

    let certificates = try? await certificates().items
    func recordedGroups(ofStatus status: Value) -> [ByteString] {
      let own = certificates?.filter { $0.string("user") == subject.name && $0["status"] == status }
      return Set((own ?? []).flatMap { $0.list("groups").compactMap(\.string) })
        .subtracting(subject.user().groups).sorted()
    }

    // Only root can read the records, and only through the etcd API. CSRs expire, and show no revocation.
    guard certificates != nil, source is StoreSource else {
      let likely = recordedGroups(ofStatus: "unknown")
      return ReviewedUser(info: subject.user(), doubt: Self.doubt(about: subject.name, likely))
    }
    let recorded = recordedGroups(ofStatus: "valid")
    if recorded.isEmpty, subject.name == StoredCA.administrator {
      let doubt: String =
        "cannot tell which groups \(subject.name) is in, because admin.kubeconfig is not recorded\n"
        + "For the one that a member writes, add --group system:masters"
      return ReviewedUser(info: subject.user(), doubt: doubt)
    }
    if recorded.isEmpty { return ReviewedUser(info: subject.user()) }

    let note: ByteString =
      "this includes the groups in the certificates of \(subject.name): "
      + recorded.joined(separator: ", ")
    return ReviewedUser(info: subject.user(in: recorded), note: note)
  }

  private static func doubt(about name: ByteString, _ likely: [ByteString]) -> String {
    let flags = likely.map { "--group " + ShellWord.quoted(String($0)) }.joined(separator: " ")
    let advice =
      likely.isEmpty
      ? "Name them with --group. For a user without groups, add --group system:authenticated"
      : "For the groups in the user's CertificateSigningRequests, add \(flags)"
    return "cannot tell which groups \(GoSyntax.quoted(Bytes(name.utf8))) is in, because only root"
      + " of the etcd API can read the records of certificates\n\(advice)"
  }
}
