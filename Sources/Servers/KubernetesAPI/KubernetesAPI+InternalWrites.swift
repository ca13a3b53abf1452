internal import Dispatch
public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKubernetesCaches
internal import KeelsonKubernetesRuntime
internal import KeelsonMember
public import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonSerialization
internal import Synchronization
internal import KeelsonControllers
internal import KeelsonKubernetesAuthentication
internal import KeelsonAuthentication
internal import KeelsonMVCC

extension KubernetesAPI {
  /// A write of the server's own.
  public enum InternalWrite: Sendable {
    case create(Value)
    /// A JSON merge patch of the object, or of a subresource.
    case patch(ByteString, subresource: ByteString?, Value)
    case delete(ByteString)
  }

  /// Validates and commits a write without admission policies and webhooks, and blocks until it has ended.
  public func perform(
    _ change: InternalWrite, group: ByteString, plural: ByteString, namespace: ByteString? = nil
  ) throws(APIError) {
    let failure = Mutex<APIError?>(nil)
    let done = DispatchSemaphore(value: 0)
    try context.transaction(for: change, group: group, plural: plural, namespace: namespace).run {
      outcome in
      if case .failure(let error) = outcome { failure.withLock { $0 = error } }
      done.signal()
    }
    done.wait()
    if let error = failure.withLock({ $0 }) { throw error }
  }

  /// Lets the authenticator label the Secrets of the tokens that are used.
  func recordTokenUses() {
    context.access.authenticator.tokenUses.start { [weak context] token, patch, completion in
      let change = InternalWrite.patch(token.name, subresource: nil, patch)
      let namespace = token.namespace
      let isAccepted = context?.readers.submit { [context] in
        guard let context, !context.streams.isClosed, !context.isPausedForMigration,
          let write = try? context.transaction(
            for: change, group: "", plural: "secrets", namespace: namespace)
        else { return completion() }
        write.run { _ in completion() }
      }
      if isAccepted != true { completion() }
    }
  }
}

extension Member {
  /// Whether another store is being copied into this one, so that the server must write nothing of its own.
  var isPausedForMigration: Bool {
    let key = ControllerPause.key
    return store.get(key, in: 0..<key.count).record.map { $0.lease != .none } ?? false
  }
}

extension KubernetesContext {
  var isPausedForMigration: Bool { member.isPausedForMigration }

  /// Prepares a write of the server's own. May block on disk I/O.
  fileprivate func transaction(
    for change: KubernetesAPI.InternalWrite, group: ByteString, plural: ByteString,
    namespace: ByteString?
  ) throws(APIError) -> ObjectTransaction {
    guard let kinds = try? self.kinds.current() else { throw .unreadableStore }
    guard let type = kinds.type(group: group, plural: plural) else { throw .unknownResource }
    var options = WriteOptions()
    (options.userAgent, options.requester) = ("keelson", .administrator("system:apiserver"))
    func request(
      _ verb: WriteRequest.Verb, _ name: ByteString, _ subresource: ByteString? = nil,
      body: Value? = nil,
      patch: ObjectPatch? = nil
    ) throws(APIError) -> WriteRequest {
      try WriteRequest(
        verb, type: type, version: type.versions[0], namespace: namespace, name: name,
        subresource: subresource, body: body, patch: patch, options: options, kinds: kinds, at: .now
      )
    }
    var write =
      switch change {
      case .create(let object): try request(.create, "", body: object)
      case .patch(let name, let subresource, let patch):
        try request(.patch, name, subresource, patch: ObjectPatch(.merge, patch))
      case .delete(let name): try request(.delete, name)
      }
    (write.isInternal, write.builtInAuthor) = (true, "apiserver")
    return ObjectTransaction(write, of: type, in: writes, on: .init(self))
  }
}

extension ObjectTransaction.Threads {
  /// The threads of a write that has neither an event loop nor the controller thread.
  init(_ context: KubernetesContext) {
    self.init(
      execute: { DispatchQueue.global().async(execute: $0) },
      read: { [readers = context.readers] in readers.submit($0) })
  }
}
