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
    guard let kinds = try? context.kinds.current() else { throw .unreadableStore }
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
    let failure = Mutex<APIError?>(nil)
    let done = DispatchSemaphore(value: 0)
    ObjectTransaction(write, of: type, in: context.writes, on: .init(context)).run { outcome in
      if case .failure(let error) = outcome { failure.withLock { $0 = error } }
      done.signal()
    }
    done.wait()
    if let error = failure.withLock({ $0 }) { throw error }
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
