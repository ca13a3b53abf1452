internal import APIMachinery
internal import Admission
internal import Authorization
internal import Documents
internal import Primitives
internal import Registry
internal import Requests

extension KubernetesCall {
  /// Passes a request that stores nothing through admission policies and webhooks, after a read barrier.
  /// - Parameter body: gets the object with its mutations, and the warnings. It is not called if the request is denied.
  func admit(
    _ object: Value, _ path: ObjectPath, _ type: ResourceType, options: WriteOptions,
    then body: @escaping @Sendable (Value, [String]) -> Void
  ) throws(APIError) {
    var write = try WriteRequest(
      .review, type: type, version: path.resource.version, namespace: path.namespace,
      name: path.name ?? "",
      subresource: path.subresource, body: object, options: options, kinds: kinds, at: .now)
    write.auditAnnotations = audit?.annotations
    afterReadBarrier { [self, write] in
      if context.policies.current?.isEmpty == true { return body(object, []) }
      ObjectTransaction(write, of: type, in: context, on: threads, noting: times).run { outcome in
        self.rejectingErrors { () throws(APIError) in
          let plan = try outcome.get().plan
          body(plan.response(at: .zero), plan.warnings)
        }
      }
    }
  }
}
