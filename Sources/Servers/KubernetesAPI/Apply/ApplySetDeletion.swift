internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonKubernetesAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonManifests
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

/// Tells a client that deletes the parent of an apply set which members it releases.
final class ApplySetDeletion: Sendable {
  private let set: ApplySet
  private let text = Mutex<ByteString?>(nil)

  /// Returns nil unless the object has versions. Cheap enough for an event loop.
  init?(of type: ResourceType, _ path: ObjectPath, in context: WriteContext) {
    guard let set = ApplySet(parent: type, namespace: path.namespace, name: path.name ?? ""),
      !context.member.store.hasNoKeys(below: ApplySetKeys.prefix(ofParent: set.parent.key))
    else { return nil }
    self.set = set
  }

  var warnings: [ByteString] { text.withLock { $0 }.map { [$0] } ?? [] }

  /// Reads the members, which must precede the deletion. A failure does not prevent it.
  func prepare(for call: KubernetesCall, then resume: @escaping @Sendable () -> Void) {
    let isQueued = call.context.applies.submit(of: call.sender.name) { [self] done in
      ApplyExecutor.submit { [self] in
        call.webhookAuthorizer?.allowBlocking()
        let history = try? await ApplySetHistory(
          of: set, in: MemberObjectStore(call.context), for: DirectAdmission())
        let warning = try? await history?.deletionWarning { member in
          call.requester.isAdministrator
            || call.authorizer.allows(member.access("get"), to: call.requester)
        }
        text.withLock { $0 = warning }
        done()
        call.threads.execute(resume)
      }
    }
    if !isQueued { resume() }
  }
}
