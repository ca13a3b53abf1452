public import APIMachinery
public import Documents
internal import Kinds
public import Serialization

/// Which objects of a kind a list or a watch is about.
public struct ObjectSelector: Hashable, Sendable {
  /// By their labels.
  public private(set) var labels: LabelSelector
  /// By their fields: all must be fulfilled.
  private var fields: [Requirement]
  /// How the objects lie in the store; nil if they do not as protobuf.
  private let stored: StoredForm?

  fileprivate struct Requirement: Hashable, Sendable {
    var term: FieldTerm
    var field: SelectableField
    /// The fields on the way to each place, as they lie in the stored protobuf; nil where that is not known.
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
    }
  }

  /// Whether every object is meant.
  public var selectsAll: Bool { labels.requirements.isEmpty && fields.isEmpty }

  /// The only name that an object can have that is meant; nil if there may be several.
  public var singleName: String? {
    fields.first { $0.term.isEqual && $0.field.paths == [["metadata", "name"]] }?.term.value
  }

  /// Whether an object is meant.
  /// - Parameter object: in the version in which it is stored.
  public func matches(_ object: Value) -> Bool {
    labels.matches(object)
      && fields.allSatisfy { requirement in
        requirement.isFulfilled { index in Self.text(object, requirement.field.paths[index]) }
      }
  }

  /// Whether the object of a record is meant. Of protobuf only the fields are read that matter.
  ///
  /// What cannot be read is meant, so that whoever answers it says why it cannot.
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
