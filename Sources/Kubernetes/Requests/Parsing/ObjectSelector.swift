public import APIMachinery
public import Documents
internal import Kinds
public import Primitives
public import Serialization

/// The label and field selectors of a list or watch request.
public struct ObjectSelector: Hashable, Sendable {
  public private(set) var labels: LabelSelector
  private(set) var fields: [Requirement] = []
  private(set) var decoder: Decoder

  /// Decodes as much of a stored object as selectors need.
  struct Decoder: Hashable, Sendable {
    /// The protobuf layout of the stored objects; nil if they are not stored as protobuf.
    let stored: StoredForm?
    /// The custom resource and its requested version, if pruning and defaulting can change a selected field.
    var custom: CustomVersion?

    func message(_ record: StoredRecord) -> StoredMessage? {
      stored.flatMap { StoredMessage(record.value, $0) }
    }

    func object(_ record: StoredRecord) -> Value? {
      guard let custom else { return StoredValue(record.value).object }
      return try? record.object(custom.type, in: custom.apiVersion)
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

    func text(in message: StoredMessage) -> ByteString {
      for lookup in lookups ?? [] {
        let text = lookup.text(in: message)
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

  init(
    labels: LabelSelector, fields: [FieldTerm], _ type: ResourceType, version: ByteString
  ) throws(APIError) {
    self.labels = labels
    decoder = Decoder(stored: StoredForm(type))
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

  /// Matches a stored record. For protobuf, only the selected fields are decoded.
  ///
  /// An undecodable record matches, so that encoding the response reports the error.
  public func matches(_ record: StoredRecord) -> Bool {
    if selectsAll { return true }
    guard fields.allSatisfy({ $0.field.lookups != nil }), let message = decoder.message(record)
    else {
      return decoder.object(record).map(matches) ?? true
    }
    if !labels.requirements.isEmpty {
      guard let found = try? message.labels() else { return true }
      if !labels.matches(labels: found) { return false }
    }
    return fields.allSatisfy { $0.isFulfilled(by: $0.field.text(in: message)) }
  }
}
