internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonPrimitives

extension ReviewTarget {
  /// Returns a subject as the server would see it.
  ///
  /// Groups come with a credential. Unless the caller names them, they are those of the user's
  /// valid certificates, and the note says so.
  func user(_ subject: AccessSubject, in groups: [String]) async -> (UserInfo, note: ByteString?) {
    guard groups.isEmpty, subject.kind == "User" else {
      return (subject.user(in: groups.map(ByteString.init)), nil)
    }

    // Only root can read the records, and the result names the groups that it has considered.
    let certificates = (try? await certificates().items) ?? []
    let own = certificates.filter { $0.string("user") == subject.name && $0["status"] == "valid" }
    let recorded = Set(own.flatMap { $0.list("groups").compactMap(\.string) })
      .subtracting(subject.user().groups).sorted()
    if recorded.isEmpty { return (subject.user(), nil) }

    let note: ByteString =
      "this includes the groups in the certificates of \(subject.name): "
      + recorded.joined(separator: ", ")
    return (subject.user(in: recorded), note)
  }
}
