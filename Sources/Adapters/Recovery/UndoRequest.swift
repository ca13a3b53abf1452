internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectRecovery
package import KeelsonOperations
package import KeelsonPrimitives
package import KeelsonStoredObjects

/// What makes a `RecoveryRequest` an undo. It is the field `undo` of that request.
package struct UndoRequest: Sendable {
  /// The resource that stands for all kinds.
  package static let allResources: ByteString = "*"

  /// The end of the period; nil if it lasts until the request.
  package var until: PastMoment?
  package var author: ByteString?
  package var namespace: ByteString?
  package var release: ByteString?
  package var operation: OperationID?
  /// The objects that stay as they are, such as `deployments.apps/web`.
  package var exceptions: [ByteString] = []

  package init() {}

  init(_ body: Value) throws(APIError) {
    guard body.object != nil else { throw .badRequest("undo must be an object") }
    until = try body["until"]?.string.map(PastMoment.init)
    author = body["author"]?.string
    namespace = body["namespace"]?.string
    release = body["release"]?.string
    operation = body["operation"]?.string.flatMap { OperationID(String($0)) }
    exceptions = body.list("except").compactMap(\.string)
    try body.checkFields(against: value.with("until", body["until"]?.string.map(Value.string)))
  }

  var value: Value {
    Value.emptyObject
      .with("until", until.map { .string($0.parameter) })
      .with("author", author.map(Value.string))
      .with("namespace", namespace.map(Value.string))
      .with("release", release.map(Value.string))
      .with("operation", operation.map { .string(ByteString($0.description)) })
      .with("except", exceptions.isEmpty ? nil : .array(exceptions.map(Value.string)))
  }
}

extension RecoveryRequest {
  /// Returns the writes that an undo selects, apart from the end of its period.
  /// - Parameter table: with the kinds whose CRDs were deleted in the period.
  func selection(of undo: UndoRequest, in table: ResourceTable) throws -> WriteSelection {
    guard fieldSelector == nil else { throw SourceFailure("an undo takes no field selector") }
    // An unset variable in a script must not select everything.
    let texts = [undo.author, undo.namespace, undo.release] + objects.map(\.name)
    let labels = try labelSelector.map { try LabelSelector($0) }
    guard !texts.contains(""), labels?.requirements.isEmpty != true else {
      throw SourceFailure("a name or a selector is empty")
    }

    var selection = WriteSelection()
    selection.author = undo.author
    selection.namespace = undo.namespace
    selection.release = undo.release
    selection.labels = labels
    selection.operation = undo.operation
    selection.exceptions = try undo.exceptions.map { title in
      let parts = title.split(separator: "/").map(ByteString.init)
      guard parts.count == 2 else {
        throw SourceFailure("--except takes a kind and a name, such as deployment/web")
      }
      guard let type = table.type(named: parts[0]) else {
        throw SourceFailure(String(table.errorMessage(word: parts[0])))
      }
      return ObjectReference(
        type, namespace: type.isNamespaced ? undo.namespace : nil, name: parts[1])
    }
    if objects.contains(where: { $0.resource == UndoRequest.allResources }) { return selection }

    selection.objects = try objects.map { resource, namespace, name in
      guard let type = table.type(named: resource) else {
        throw SourceFailure(String(table.errorMessage(word: resource)))
      }
      guard (namespace != nil) == (type.isNamespaced && name != nil) else {
        throw SourceFailure("the namespace does not fit the scope of \(type.qualifiedName)")
      }
      return ObjectReference(type, namespace: namespace, name: name ?? "")
    }
    return selection
  }
}
