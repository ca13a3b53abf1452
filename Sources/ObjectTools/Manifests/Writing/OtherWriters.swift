internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonStoredObjects

/// Tells from `managedFields` what other clients have written into the object of a manifest.
struct OtherWriters: Sendable {
  private let manifest: Value
  private let object: ObjectReference
  private let schema: SchemaType?

  init(of manifest: Value, _ object: ObjectReference, _ schema: SchemaType?) {
    self.manifest = manifest
    self.object = object
    self.schema = schema
  }

  /// Returns the search for what a state of the object has beyond the manifest and its ignored fields.
  func addedFields(in state: Value) -> AddedFields {
    let written = object.type.strategy.normalize(manifest)
    let ignored = try? IgnoredFields(of: manifest, object.type, schema)
    return AddedFields(beyond: ignored?.restored(in: written, from: state) ?? written, schema)
  }

  // MARK: Drift

  /// Returns the fields that people's tools have added. Those of controllers are no drift.
  func drift(in state: Value) -> [OwnedField] {
    let hasEdits = state.list("metadata", "managedFields").contains { OwnedField.Writer($0).isEdit }
    guard hasEdits else { return [] }
    return addedFields(in: state).all(in: state, of: \.isEdit).filter { !Self.isSignal($0) }
  }

  /// Returns the replicas of a workload whose manifest has none, if a request has scaled it unrecorded.
  func unrecordedScale(in state: Value) -> [OwnedField] {
    guard let path = replicasLeftOpen,
      let entry = Self.unrecordedScale(at: path, in: state, by: "a request to scale")
    else { return [] }
    let recorded = state.with(path: ["metadata", "managedFields"], .array([entry]))
    return addedFields(in: state).all(in: recorded) { _ in true }
  }

  /// Returns an entry of `managedFields` for replicas that have no manager, or else nil.
  ///
  /// Scaling to zero leaves the field without a manager, and so does any scaling after that.
  static func unrecordedScale(at path: [ByteString], in state: Value, by manager: ByteString)
    -> Value?
  {
    guard !FieldOwnership.isOwned(path, in: state), !state.list("metadata", "managedFields").isEmpty
    else { return nil }
    let fields = Value.emptyObject.with(path: path.map { "f:" + $0 }[...], .emptyObject)
    return .object(["fieldsV1": fields, "manager": .string(manager), "subresource": "scale"])
  }

  /// The path of a built-in workload's replicas, unless the manifest sets them.
  var replicasLeftOpen: [ByteString]? {
    guard !object.type.isCustom, let path = object.type.scalePaths(in: object.version)?.replicas,
      manifest.value(at: path) == nil
    else { return nil }
    return path
  }

  /// Whether a field is addressed to tools, and configures nothing. Removing it would restart a
  /// workload, or take a protection away. The server itself adds a Namespace's label to each write.
  private static func isSignal(_ field: OwnedField) -> Bool {
    guard let name = field.name else { return false }
    return name.hasPrefix("kubectl.kubernetes.io/") || ApplyRule.isMark(name)
      || name == "kubernetes.io/change-cause" || name == "kubernetes.io/metadata.name"
  }

  // MARK: Messages

  func warnings(aboutDrift fields: [OwnedField], advice: ByteString) -> [ByteString] {
    Self.byWriter(fields).map { writer, titles in
      "\(object.title): \(writer.title) added \(titles), which the manifest lacks; \(advice)"
    }
  }

  /// - Parameter verb: what the manifest does to the fields.
  func warnings(aboutOverwritten fields: [OwnedField], verb: ByteString = "overwrites")
    -> [ByteString]
  {
    Self.byWriter(fields).map { writer, titles in
      "\(object.title): the manifest \(verb) \(titles), which \(writer.title) set"
    }
  }

  func warnings(aboutKept fields: [OwnedField]) -> [ByteString] {
    Self.byWriter(fields).map { writer, titles in
      "\(object.title): \(titles) stays as \(writer.title) set it, and not as in the manifest; "
        + "the annotation \(Harm.annotation): \(Harm.resetField.rawValue) resets it"
    }
  }

  static func byWriter(_ fields: [OwnedField]) -> [(OwnedField.Writer, ByteString)] {
    Dictionary(grouping: fields, by: \.writer).map { ($0, $1.map(\.title).abridged) }
      .sorted { ($0.0.title, $0.1) < ($1.0.title, $1.1) }
  }
}

extension OwnedField.Writer {
  /// An unknown manager counts as a controller, so that no flag removes what an operator needs.
  var isPerson: Bool {
    manager != ObjectImport.fieldManager && ClientName.isInteractive(manager: manager)
  }

  /// Whether a person has changed what the object should be, and not only its status.
  var isEdit: Bool { isPerson && (subresource.isEmpty || subresource == "scale") }

  /// The name for messages, such as `kubectl-edit (2027-01-02T10:00:00Z)`.
  var title: ByteString { TerminalText.printable(manager) + (time.map { " (\($0))" } ?? "") }
}
