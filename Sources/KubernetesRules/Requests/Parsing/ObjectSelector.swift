public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonSerialization

/// The label and field selectors of a list or watch request.
public struct ObjectSelector: Hashable, Sendable {
  public private(set) var labels: LabelSelector
  private(set) var fields: [Requirement] = []
  private(set) var decoder: Decoder
  private var projection: JSONProjection?
  /// The labels that are tested; nil if they are so many that decoding all is faster than comparing keys.
  private let labelKeys: [ByteString]?

  static let labelsPath: [ByteString] = ["metadata", "labels"]

  /// Decodes as much of a stored object as selectors need.
  struct Decoder: Hashable, Sendable {
    /// The protobuf layout of the stored objects; nil if they are not stored as protobuf.
    let stored: StoredForm?
    let isJSON: Bool
    /// The custom resource and its requested version, if pruning and defaulting can change a selected field.
    var custom: CustomVersion?
    /// The requested `apiVersion`, if a webhook converts the objects that are stored in others.
    var webhookTarget: ByteString?

    /// Like `object`, but nil if a webhook will convert the object, and may change its labels.
    func finalObject(_ value: Span<UInt8>, _ projection: JSONProjection?) -> Value? {
      let object = object(value, projection)
      return webhookTarget == nil || object?["apiVersion"]?.string == webhookTarget ? object : nil
    }

    func object(_ value: Span<UInt8>, _ projection: JSONProjection?) -> Value? {
      let stored = projection?.decode(value) ?? StoredValue(value.copy(value.indices))
      guard let custom else { return stored.object }
      let record = StoredRecord(key: [], value: [], modRevision: .zero)
      return try? record.object(custom.type, in: custom.apiVersion, readAs: stored)
    }

    /// Returns nil for a kind that is stored as protobuf. The stored version decides a custom resource's defaults.
    func projection(of paths: @autoclosure () -> [[ByteString]]) -> JSONProjection? {
      isJSON ? JSONProjection(paths() + (custom != nil ? [["apiVersion"]] : [])) : nil
    }
  }

  struct CustomVersion: Hashable, Sendable {
    let type: ResourceType
    let apiVersion: ByteString
  }

  struct Field: Hashable, Sendable {
    let definition: SelectableField
    /// The location of each of the field's paths in the stored protobuf; nil if one of them cannot be resolved.
    let lookups: [MessageLookup]?

    func text(in content: Range<Int>, of value: Span<UInt8>) -> ByteString {
      for lookup in lookups ?? [] {
        let text = lookup.text(in: content, of: value)
        if !text.isEmpty { return text }
      }
      return definition.missing
    }

    func text(in object: Value) -> ByteString {
      let texts = definition.paths.lazy.map { path in
        switch object.value(at: path) {
        case .string(let text)?: text
        case .bool(let boolValue)?: ByteString(boolValue)
        case .integer(let number)?: ByteString(number)
        default: ""
        }
      }
      return texts.first { !$0.isEmpty } ?? definition.missing
    }
  }

  struct Requirement: Hashable, Sendable {
    let term: FieldTerm
    let field: Field

    func isFulfilled(by text: ByteString) -> Bool {
      (text == term.value) == term.isEqual
    }
  }

  /// Creates a selector for the labels of objects as they are stored.
  package init(labels: LabelSelector, _ type: ResourceType) {
    self.labels = labels
    labelKeys = nil
    decoder = Decoder(stored: StoredForm(type), isJSON: !type.isStoredAsProtobuf)
    projection = decoder.projection(of: [Self.labelsPath])
  }

  init(
    labels: LabelSelector, fields: [FieldTerm], _ type: ResourceType, version: ByteString
  ) throws(APIError) {
    self.labels = labels
    labelKeys = labels.requirements.count <= 8 ? labels.requirements.map(\.key) : nil
    decoder = Decoder(stored: StoredForm(type), isJSON: !type.isStoredAsProtobuf)
    if type.conversion != nil {
      decoder.webhookTarget = type.apiVersion(version)
    }
    for term in fields {
      let definition = try SelectableField.named(term.field, of: type, version: version)
      let lookups = definition.paths.compactMap { MessageLookup($0, of: type) }
      let field = Field(
        definition: definition, lookups: lookups.count == definition.paths.count ? lookups : nil)
      self.fields.append(Requirement(term: term, field: field))
      if type.isCustom, type.conversion == nil, definition.paths.first?.first != "metadata" {
        decoder.custom = CustomVersion(type: type, apiVersion: type.apiVersion(version))
      }
    }
    if selectsAll { return }
    let labelPaths = labelKeys?.map { Self.labelsPath + [$0] } ?? [Self.labelsPath]
    projection = decoder.projection(of: labelPaths + self.fields.flatMap(\.field.definition.paths))
  }

  /// Hashing the decoder, with its schema, would cost more than the lookups that it serves.
  package func hashRequirements(into hasher: inout Hasher) {
    hasher.combine(labels)
    for requirement in fields {
      hasher.combine(requirement.term)
    }
  }

  public var selectsAll: Bool { labels.requirements.isEmpty && fields.isEmpty }

  /// The name that the selector requires in `metadata.name`; nil if it requires none.
  public var singleName: ByteString? { requiredMetadata("name") }

  /// The namespace that the selector requires in `metadata.namespace`; nil if it requires none.
  public var singleNamespace: ByteString? { requiredMetadata("namespace") }

  private func requiredMetadata(_ name: ByteString) -> ByteString? {
    fields.first { $0.term.isEqual && $0.field.definition.paths == [["metadata", name]] }?.term
      .value
  }

  /// Whether an object, which must be in its storage version, matches the selectors.
  public func matches(_ object: Value) -> Bool {
    labels.matches(object) && fields.allSatisfy { $0.isFulfilled(by: $0.field.text(in: object)) }
  }

  public func matches(_ record: StoredRecord) -> Bool { matches(stored: record.value.span) }

  /// Matches a stored value, of which it decodes only the selected fields.
  ///
  /// An undecodable value matches, so that encoding the response reports the error.
  package func matches(stored value: Span<UInt8>) -> Bool {
    if selectsAll { return true }
    guard fields.allSatisfy({ $0.field.lookups != nil }),
      let content = decoder.stored?.content(of: value)
    else {
      return decoder.object(value, projection).map(matches) ?? true
    }
    if !labels.requirements.isEmpty {
      guard let found = try? value.labels(labelKeys, in: content) else { return true }
      if !labels.matches(labels: found) { return false }
    }
    return fields.allSatisfy { $0.isFulfilled(by: $0.field.text(in: content, of: value)) }
  }
}
