public import APIMachinery
public import Documents
internal import Kinds
public import Serialization

/// The label and field selectors of a list or watch request.
public struct ObjectSelector: Hashable, Sendable {
  public private(set) var labels: LabelSelector
  private var fields: [Requirement]
  /// The protobuf layout of the stored objects; nil if they are not stored as protobuf.
  private let stored: StoredForm?
  /// The custom resource and its requested version, if pruning and defaulting can change a selected field.
  private var custom: CustomVersion?

  private struct CustomVersion: Hashable, Sendable {
    let type: ResourceType
    let apiVersion: String
  }

  fileprivate struct Requirement: Hashable, Sendable {
    var term: FieldTerm
    var field: SelectableField
    /// The location of each of the field's paths in the stored protobuf; nil if one of them cannot be resolved.
    var lookups: [MessageLookup]?
  }

  init(
    labels: LabelSelector, fields: [FieldTerm], _ type: ResourceType, version: String
  ) throws(APIError) {
    self.labels = labels
    stored = StoredForm(type)
    self.fields = []
    for term in fields {
      let field = try SelectableField.named(term.field, of: type, version: version)
      let lookups = field.paths.compactMap { MessageLookup($0, of: type) }
      self.fields.append(
        Requirement(
          term: term, field: field, lookups: lookups.count == field.paths.count ? lookups : nil))
      if type.isCustom, type.conversion == nil, field.paths.first?.first != "metadata" {
        custom = CustomVersion(type: type, apiVersion: type.apiVersion(version))
      }
    }
  }

  public var selectsAll: Bool { labels.requirements.isEmpty && fields.isEmpty }

  /// The name that the selector requires in `metadata.name`; nil if it requires none.
  public var singleName: String? {
    fields.first { $0.term.isEqual && $0.field.paths == [["metadata", "name"]] }?.term.value
  }

  /// Whether an object, which must be in its storage version, matches the selectors.
  public func matches(_ object: Value) -> Bool {
    labels.matches(object)
      && fields.allSatisfy { requirement in
        requirement.isFulfilled { index in Self.text(object, requirement.field.paths[index]) }
      }
  }

  /// Matches a stored record. For protobuf, only the selected fields are decoded.
  ///
  /// An undecodable record matches, so that encoding the response reports the error.
  public func matches(_ record: StoredRecord) -> Bool {
    if selectsAll { return true }
    if fields.allSatisfy({ $0.lookups != nil }),
      let message = stored.flatMap({ StoredMessage(record.value, $0) })
    {
      if !labels.requirements.isEmpty {
        guard let found = try? message.labels() else { return true }
        if !labels.matches(labels: found) { return false }
      }
      return fields.allSatisfy { requirement in
        requirement.isFulfilled { index in requirement.lookups?[index].text(in: message) ?? "" }
      }
    }
    if let custom {
      return (try? record.object(custom.type, in: custom.apiVersion)).map(matches) ?? true
    }
    return StoredValue(record.value).object.map(matches) ?? true
  }

  private static func text(_ object: Value, _ path: [String]) -> String {
    switch object.value(at: path) {
    case .string(let text)?: text
    case .bool(let boolValue)?: String(boolValue)
    case .integer(let number)?: String(number)
    default: ""
    }
  }
}

extension ObjectSelector.Requirement {
  fileprivate func isFulfilled(by text: (Int) -> String) -> Bool {
    let found = field.paths.indices.lazy.map(text).first { !$0.isEmpty } ?? field.missing
    return found.utf8.elementsEqual(term.value.utf8) == term.isEqual
  }
}
