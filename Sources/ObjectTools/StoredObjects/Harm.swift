package import KeelsonDocuments
package import KeelsonPrimitives

/// The damage that a command does only if the user allows it by name (ADR 51).
///
/// The raw value is that name: a flag, a word in the annotation, and a word in a request.
package enum Harm: ByteString, CaseIterable, Sendable {
  /// Kubernetes erases a volume's data.
  case erasedVolume = "delete-volumes"
  /// A Namespace or a CRD is deleted with objects that the command was not asked to delete.
  case deletedContents = "prune-contents"
  /// The garbage collector deletes an object that the command was not asked to delete.
  case deletedDependents = "delete-dependents"
  /// A CRD no longer has fields that its stored objects have.
  case droppedFields = "drop-fields"
  /// A chart's output changes a value of an existing Secret, such as a generated password.
  case changedSecret = "change-secrets"
  /// A value that a controller has set is overwritten.
  case resetField = "force-conflicts"
  /// A prune deletes more than half of what was applied, as after a wrong path.
  case prunedSet = "prune-most"
  /// Hooks are written together with the objects that should wait for them.
  case unorderedHooks = "hooks-as-objects"
  /// A ServiceAccount or a token returns whose deletion may have been meant to revoke it.
  case revivedCredential = "restore-credentials"
  /// An object returns into another Namespace of the same name, which may be another tenant's.
  case otherNamespace = "into-new-namespace"

  package static let annotation: ByteString = "keelson.dev/allow"

  package var flag: ByteString { "--" + rawValue }
}

extension Set<Harm> {
  /// An empty parameter would be taken for an unset variable.
  private static let noHarm: ByteString = "none"

  /// Parses names that commas separate. Returns nil if one is unknown.
  package init?(parameter: ByteString) {
    let names = parameter == Self.noHarm ? [] : Self.names(in: parameter)
    self.init(names.compactMap(Harm.init))
    guard names.allSatisfy({ Harm(rawValue: $0) != nil }) else { return nil }
  }

  /// Reads the annotation of an object or a manifest. An unknown name allows nothing.
  package init(allowedBy object: Value) {
    let text = object.string("metadata", "annotations", Harm.annotation)
    self.init(Self.names(in: text).compactMap(Harm.init))
  }

  package var parameter: ByteString {
    isEmpty ? Self.noHarm : map(\.rawValue).sorted().joined(separator: ",")
  }

  private static func names(in text: ByteString) -> [ByteString] {
    text.split { $0 == "," || $0 == " " || $0 == "\n" }.map { ByteString($0) }
  }
}
