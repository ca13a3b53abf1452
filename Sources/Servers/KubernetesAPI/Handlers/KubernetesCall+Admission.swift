internal import KeelsonAPIMachinery
internal import KeelsonAuthorization
internal import KeelsonDocuments
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonRequests

extension KubernetesCall {
  /// Decodes the body of a request that stores nothing.
  func decode(_ body: Bytes, for path: ObjectPath, _ options: WriteOptions) throws(APIError)
    -> ObjectBody
  {
    try responder.withWorkBudget { () throws(APIError) in
      try ObjectBody(
        body, ObjectEncoding(contentType: header("content-type")), as: path.resource.kind,
        kinds: kinds, validation: options.fieldValidation)
    }
  }

  /// Passes a request that stores nothing through admission.
  /// - Parameter body: gets the admitted object and the warnings, unless the request is denied.
  func admit(
    _ verb: WriteRequest.Verb, _ object: Value, _ path: ObjectPath, options: WriteOptions,
    prepare: WriteRequest.Preparation?,
    then body: @escaping @Sendable (Value, [ByteString]) throws(APIError) -> Void
  ) throws(APIError) {
    let type = path.resource.admittedType
    var write = try WriteRequest(
      verb, type: type, version: path.resource.version, namespace: path.namespace,
      name: path.name ?? "", subresource: path.subresource, body: object, options: options,
      kinds: kinds, at: .now)
    write.prepare = prepare
    prepareAdmission(of: &write)

    let transaction = ObjectTransaction(
      write, of: type, isLong: request.body.count > SizeThreshold.inlineWrite, in: context.writes,
      on: threads, noting: times)
    let run: @Sendable () -> Void = {
      transaction.run { outcome in
        self.rejectingErrors { () throws(APIError) in
          let plan = try outcome.get().plan
          try body(plan.response(at: .zero), plan.warnings)
        }
      }
    }
    // A review is about no stored object, and must also work without a quorum.
    if type.isVirtual { responder.perform(run) } else { afterReadBarrier(run) }
  }
}
