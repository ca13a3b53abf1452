internal import APIMachinery
internal import Authorization
internal import Documents
internal import Encoding
internal import HTTPTransport
internal import MVCC
internal import Member
internal import Primitives
internal import Requests
internal import Serialization

/// What is asked and not stored, and what others would have to answer.
extension KubernetesCall {
  /// Answers who somebody is, or what somebody may do.
  func review(_ path: ObjectPath) throws(APIError) {
    try chooseForm(for: .object)
    let options = try writeOptions(.create)
    let former = LegacyReview(request.body, for: path.resource)
    let question = try ObjectBody(
      former?.question ?? request.body, ObjectEncoding(contentType: header("content-type")),
      as: path.resource.kind,
      kinds: kinds, validation: options.fieldValidation)
    audit?.note(question.object)
    let review = Review(
      path.resource, namespace: path.namespace, options: options, authority: context.authority,
      at: .now)
    guard let token = try review.token(in: question.object, context.clients.rules) else {
      return try withCurrentAuthorizers(for: review.subject(of: question.object)) {
        () throws(APIError) in
        let answer = try review.answer(question.object)
        self.respond(
          201, self.form.answer(former?.answer(answer) ?? answer), warnings: question.warnings)
      }
    }
    context.clients.find(token.text, for: token.audiences) { finding in
      self.answering { () throws(APIError) in
        let answer = try review.answer(question.object, about: finding.get())
        self.respond(201, self.form.answer(answer), warnings: question.warnings)
      }
    }
  }

  /// Answers how the parts of a cluster are that this server knows of: the store alone.
  func showComponents(_ path: ObjectPath) throws(APIError) {
    try chooseForm(for: path.name == nil ? .list : .object)
    context.storeHealth.run(for: responder) { failure in
      self.answering { () throws(APIError) in try self.showStore(path, failure: failure) }
    }
  }

  private func showStore(_ path: ObjectPath, failure: String?) throws(APIError) {
    let name = "etcd-0"
    let component: Value.Object = [
      "metadata": .object(["name": .string(name)]),
      "conditions": .array([
        .object([
          "type": "Healthy", "status": failure == nil ? "True" : "False",
          "message": .string(failure ?? "ok"),
        ])
      ]),
    ]
    var answer: Value.Object = ["apiVersion": "v1", "kind": "ComponentStatusList"]
    if let wanted = path.name {
      guard wanted == name else {
        var details = APIError.Details()
        (details.name, details.kind) = (wanted, path.resource.name)
        throw APIError(404, "NotFound", "\(path.resource.name) \"\(wanted)\" not found", details)
      }
      answer = component
      answer["apiVersion"] = "v1"
      answer["kind"] = "ComponentStatus"
    } else {
      answer["metadata"] = .emptyObject
      answer["items"] = .array([.object(component)])
    }
    respond(200, form.answer(.object(answer)))
  }

  // MARK: What is elsewhere

  /// Parts of objects that nodes have.
  private static let elsewhere: Set<String> = ["attach", "exec", "log", "portforward", "proxy"]

  /// Whether a path is about something that this server does not have.
  func isElsewhere(_ path: ObjectPath) -> Bool {
    path.part.map(Self.elsewhere.contains) ?? false
  }

  /// Refuses to show what is elsewhere, or says that there is nothing at all.
  func refuse(_ path: ObjectPath, _ type: ResourceType) {
    let name = path.name ?? ""
    let key = type.key(namespace: path.namespace, name: name)
    onReaderThread {
      let found = try? self.context.member.store.range(RangeOperation(KeyRange(key)))
      guard let found else { return self.refuse(.unreadableStore) }
      guard let record = found.records.first else { return self.refuse(.notFound(type, name)) }
      let object = StoredValue(record.value).object
      if type.plural == "pods", object?[path: "spec", "nodeName"] == nil {
        return self.refuse(.badRequest("pod \(name) does not have a host assigned"))
      }
      self.refuse(
        APIError(
          501, "NotImplemented",
          "\(path.resource.name) is not served here: this server does not reach nodes"))
    }
  }
}
