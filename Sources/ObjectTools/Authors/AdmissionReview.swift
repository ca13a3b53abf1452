internal import KeelsonAPIMachinery
internal import KeelsonDependencies
package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives

/// What a member keeps of an admission review: who is about to write, and how to know the write.
package struct AdmissionReview: Sendable {
  private enum Intent {
    /// kube-apiserver has generated the UID for this request alone.
    case create(uid: ByteString)
    /// - Parameter mayRemove: whether it takes the last finalizer from a terminating object.
    case update(ObjectDigest, mayRemove: Bool)
    case scale(replicas: Value)
    /// A deletion sets the deletionTimestamp, or removes an object that has no finalizers.
    case delete(formerTimestamp: ByteString, mayRemove: Bool)
    /// Nothing will be stored.
    case nothing
  }

  static let podField: ByteString = "authentication.kubernetes.io/pod-name"

  /// The ID that the response must repeat.
  package let id: ByteString
  package let replaced: ReplacedVersion
  package let isDryRun: Bool
  let author: ChangeAuthor
  private let intent: Intent
  /// Whether it is about a Secret that no part of the control plane creates or updates.
  private let isLeftToUsers: Bool

  /// Returns nil unless the document is a request of `admission.k8s.io/v1` with an object and a user.
  package init?(_ document: Value) {
    guard let request = document["request"] else { return nil }
    let old = request["oldObject"].flatMap { $0.object == nil ? nil : $0 }
    let new = request["object"].flatMap { $0.object == nil ? nil : $0 }
    let user = request.string("userInfo", "username")
    // The request itself has no name for `generateName` and `deletecollection`.
    guard let metadata = (old ?? new)?["metadata"], !user.isEmpty else { return nil }

    id = request.string("uid")
    isDryRun = request["dryRun"] == true
    author = ChangeAuthor(
      observing: user, in: request.list("userInfo", "extra", Self.podField).first?.string)
    let revision = old.flatMap { Int64(String($0.string("metadata", "resourceVersion"))) }
    replaced = ReplacedVersion(
      key: Self.key(of: request["resource"] ?? .null, metadata), revision: Revision(revision ?? 0))
    isLeftToUsers =
      replaced.key.starts(with: ResourceType.secrets.prefix()) && old.map(Self.isUnmanaged) != false
    intent = isDryRun ? .nothing : Self.intent(from: old, to: new, request.string("subResource"))
  }

  /// Whether no other request, observed or not, can make a write that it explains.
  func isUnique(for write: ObservedWrite) -> Bool {
    if case (.create, .put) = (intent, write.change) { true } else { false }
  }

  /// Whether a write that it explains is known to be a user's. An encrypted one could have any content.
  func vouches(for write: ObservedWrite) -> Bool {
    if case .encryptedPut = write.change { isLeftToUsers } else { true }
  }

  var mayBeStored: Bool { if case .nothing = intent { false } else { true } }

  func explains(_ write: ObservedWrite) -> Bool {
    switch (intent, write.change) {
    case (.create(let uid), .put(let object, _)): object.string("metadata", "uid") == uid
    case (.update(let expected, _), .put(_, let digest)): digest.matches(expected)
    case (.scale(let replicas), .put(let object, _)): object[path: "spec", "replicas"] == replicas
    case (.delete(let former, _), .put(let object, _)): Self.deletionTimestamp(of: object) != former
    case (.update(_, let mayRemove), .removal), (.delete(_, let mayRemove), .removal): mayRemove
    case (.create, .removal), (.scale, .removal), (.nothing, _): false
    case (_, .encryptedPut): true
    }
  }

  /// Returns the body of the response.
  /// - Parameter denial: nil allows the request.
  package func response(denial: ByteString?) -> Value {
    let response = Value.object(["allowed": .bool(denial == nil), "uid": .string(id)])
      .with("status", denial.map { .object(["message": .string($0)]) })
    return .object([
      "apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response,
    ])
  }

  private static func intent(from old: Value?, to new: Value?, _ subresource: ByteString) -> Intent
  {
    func hasFinalizers(_ object: Value) -> Bool { !object.list("metadata", "finalizers").isEmpty }

    switch (old, new) {
    case (nil, let new?):
      let uid = new.string("metadata", "uid")
      return uid.isEmpty ? .nothing : .create(uid: uid)
    case (let old?, nil):
      return .delete(formerTimestamp: deletionTimestamp(of: old), mayRemove: !hasFinalizers(old))
    case (let old?, let new?) where subresource == "scale":
      // The present number would match every other write to the object.
      return replicas(of: old) == replicas(of: new) ? .nothing : .scale(replicas: replicas(of: new))
    case (let old?, let new?):
      // Without its content, any other write would seem to be this one.
      if old == new { return .nothing }
      let isHeld = hasFinalizers(old) || !old.list("spec", "finalizers").isEmpty
      let mayRemove = !deletionTimestamp(of: new).isEmpty && isHeld && !hasFinalizers(new)
      return .update(ObjectDigest(new), mayRemove: mayRemove)
    case (nil, nil): return .nothing
    }
  }

  /// The garbage collector updates a Secret with owners or finalizers, and the token controller
  /// one with a token.
  private static func isUnmanaged(_ secret: Value) -> Bool {
    secret.list("metadata", "ownerReferences").isEmpty
      && secret.list("metadata", "finalizers").isEmpty
      && secret.string("type") != "kubernetes.io/service-account-token"
  }

  /// A Scale omits zero.
  private static func replicas(of object: Value) -> Value { object[path: "spec", "replicas"] ?? 0 }

  private static func deletionTimestamp(of object: Value) -> ByteString {
    object.string("metadata", "deletionTimestamp")
  }

  private static func key(of resource: Value, _ metadata: Value) -> Bytes {
    let group = resource.string("group")
    let plural = resource.string("resource")
    let namespace = metadata.string("namespace")
    let name = metadata.string("name")
    if let type = ResourceTable.kubernetes.type(group: group, plural: plural) {
      return type.key(namespace: namespace, name: name)
    }
    let path = [group, plural, namespace, name].filter { !$0.isEmpty }.joined(separator: "/")
    return Bytes(ResourceType.root.utf8) + path.utf8
  }
}
