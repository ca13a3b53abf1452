internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonFieldManager
package import KeelsonPrimitives

/// The tool that sends an object to its cluster. Its request may fail although the object is valid.
package enum Applier: Hashable, Sendable {
  case flux
  /// The options are those of the Application's `syncPolicy`.
  case argoCD(syncOptions: [ByteString])

  private enum Method {
    /// A server-side apply, which needs a unique key for each element of a merged list.
    case serverSide
    /// A client-side apply, which stores the whole manifest in an annotation.
    case clientSide
    /// A create or a replace, which has no rules of its own.
    case replace
  }

  private static let optionsAnnotation = "argocd.argoproj.io/sync-options"

  /// Whether a kind of Flux or Argo CD needs a namespace, which is known without its CRD.
  package static func hasNamespacedKind(apiVersion: ByteString, kind: ByteString) -> Bool {
    let group = ResourceTable.groupAndVersion(apiVersion).group
    if group == "argoproj.io" {
      return ["Application", "ApplicationSet", "AppProject"].contains(kind)
    }
    return group.hasSuffix(".toolkit.fluxcd.io")
  }

  /// Whether a custom kind is named like those that have no namespace. Only its CRD can tell.
  package static func seemsClusterScoped(kind: ByteString) -> Bool {
    kind != "Cluster" && kind.hasPrefix("Cluster") || kind.hasSuffix("Class")
  }

  /// Returns a diagnostic if an object of a namespaced kind gets no namespace.
  func missingNamespace(of object: SourceNode) -> Diagnostic? {
    guard let metadata = object["metadata"], Value.isMissing(metadata["namespace"]?.value) else {
      return nil
    }
    let (tool, field): (ByteString, ByteString) =
      self == .flux
      ? ("Flux", "targetNamespace in the Kustomization")
      : ("Argo CD", "destination.namespace in the Application")
    let message = """
      the object has no namespace, and \(tool) has no default; set metadata.namespace, or \(field)
      """
    return Diagnostic(position: metadata.position, message: message)
  }

  /// Returns why kube-apiserver would refuse the request for an object that is otherwise valid.
  func refusal(of object: SourceNode, _ schema: SchemaType?) -> Diagnostic? {
    let value = object.value
    switch method(for: value) {
    case .replace: return nil

    case .clientSide:
      if LastApplied.isIn(LastApplied.annotated(value, with: value)) { return nil }
      let message = """
        Argo CD applies on the client, and its copy of the object makes metadata.annotations longer \
        than \(LastApplied.annotationBytesMax) bytes; set the sync option ServerSideApply=true
        """
      return Diagnostic(position: object.position, message: message)

    case .serverSide:
      let start = "\(self == .flux ? "Flux" : "Argo CD") applies on the server, which refuses it"
      if let fields = object["metadata"]?["managedFields"], !fields.isNull {
        return Diagnostic(
          position: fields.position, message: "\(start): metadata.managedFields must be nil")
      }
      let schema = ValueSchema(schema)
      guard let reason = ConfigurationChecker.errorMessage(about: value, schema) else { return nil }
      let line = reason.split(separator: "\n").map { $0.trimmed }.joined(separator: " ")
      return Diagnostic(
        position: Self.position(ofErrorIn: object, schema), message: "\(start): \(line)")
    }
  }

  private func method(for object: Value) -> Method {
    guard case .argoCD(let common) = self else { return .serverSide }
    let annotation = object.string("metadata", "annotations", Self.optionsAnnotation)
    let own = annotation.split(separator: ",").map { $0.trimmed }

    if (own + common).contains("Replace=true") { return .replace }
    if own.contains("ServerSideApply=false") { return .clientSide }
    return (own + common).contains("ServerSideApply=true") ? .serverSide : .clientSide
  }

  /// Returns the position of the innermost part that is no valid apply configuration.
  private static func position(ofErrorIn node: SourceNode, _ schema: ValueSchema) -> Position {
    let members = (node.members ?? []).compactMap { member in
      schema.member(member.name).map { (member.node, $0.schema) }
    }
    let elements = (node.elements ?? []).map { ($0, schema.element) }
    for (part, inner) in members + elements
    where ConfigurationChecker.errorMessage(about: part.value, inner) != nil {
      return position(ofErrorIn: part, inner)
    }
    return node.position
  }
}
