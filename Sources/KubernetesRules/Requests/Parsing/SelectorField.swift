internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonSerialization

/// A label or a field that a selector tests, independent of the value that it requires.
public struct SelectorField: Hashable, Sendable {
  enum Location: Hashable, Sendable {
    case label(ByteString)
    case field(ObjectSelector.Field)
  }

  /// What a stored object has for the label or field.
  public enum Content: Hashable, Sendable {
    case value(Bytes)
    /// The object lacks the label. An absent field has its default value instead.
    case absent
    /// The object cannot be decoded, the label is not a string, or a conversion webhook decides the value.
    case undecodable
  }

  let location: Location
  let decoder: ObjectSelector.Decoder
  let projection: JSONProjection?

  /// Hashing the decoder, with its schema, would cost more than the lookup that it serves.
  public func hash(into hasher: inout Hasher) {
    switch location {
    case .label(let key): hasher.combine(key)
    case .field(let field): hasher.combine(field.definition.paths)
    }
  }

  public var isLabel: Bool { if case .label = location { true } else { false } }

  /// Reads the label or field as `ObjectSelector.matches` does.
  public func content(of value: Span<UInt8>) -> Content {
    let message = decoder.stored?.content(of: value)
    switch location {
    case .label(let key):
      let labels: Value?
      if let message {
        do { labels = try value.labels([key], in: message) } catch { return .undecodable }
      } else {
        guard let object = decoder.finalObject(value, projection) else { return .undecodable }
        labels = object[path: "metadata", "labels"]
      }
      guard let label = labels?[key] else { return .absent }
      return label.string.map { .value(Bytes($0.utf8)) } ?? .undecodable
    case .field(let field):
      if let message, field.lookups != nil {
        return .value(Bytes(field.text(in: message, of: value).utf8))
      }
      guard let object = decoder.finalObject(value, projection) else { return .undecodable }
      return .value(Bytes(field.text(in: object).utf8))
    }
  }
}

extension ObjectSelector {
  /// The requirements that an index can serve: each is a label or field, with the values of which it must have one.
  public var equalities: [(field: SelectorField, values: [Bytes])] {
    var found = fields.filter { $0.term.isEqual && isIndexable($0.field) }.map {
      (field(at: .field($0.field), $0.field.definition.paths), [Bytes($0.term.value.utf8)])
    }
    for case .isOneOf(let key, let values) in labels.requirements {
      found.append(
        (field(at: .label(key), [Self.labelsPath + [key]]), values.map { Bytes($0.utf8) }))
    }
    return found
  }

  /// Whether the set of all matching objects can serve a list that no index of an equality serves.
  package var isWorthOwnIndex: Bool {
    // A webhook may change what is selected, and a long selector would be slow to test at each change.
    let valueCount = labels.requirements.reduce(fields.count) { $0 + max(1, $1.values.count) }
    guard decoder.webhookTarget == nil, valueCount <= Self.indexedValuesMax else { return false }

    // The key range already selects a single namespace.
    let count = labels.requirements.count + fields.count - (singleNamespace == nil ? 0 : 1)
    return count > 1 || count == 1 && equalities.isEmpty
  }

  private static let indexedValuesMax = 32

  private func isIndexable(_ field: Field) -> Bool {
    let paths = field.definition.paths
    // With a webhook, defaults are applied during the conversion, which an index does not see.
    let isAsStored = decoder.webhookTarget == nil || paths.first?.first == "metadata"
    // The namespace is part of the key.
    return isAsStored && paths != [["metadata", "namespace"]]
  }

  private func field(at location: SelectorField.Location, _ paths: [[ByteString]]) -> SelectorField
  {
    // The stored version shows whether a webhook will convert the object.
    let paths = decoder.webhookTarget == nil ? paths : paths + [["apiVersion"]]
    return SelectorField(
      location: location, decoder: decoder, projection: decoder.projection(of: paths))
  }
}

extension LabelSelector.Requirement {
  fileprivate var values: [ByteString] {
    switch self {
    case .isOneOf(_, let values), .isNoneOf(_, let values): values
    case .exists, .isAbsent, .isGreater, .isLess: []
    }
  }
}
