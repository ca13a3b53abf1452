internal import KeelsonPrimitives
internal import KeelsonRequests

/// What an index groups objects by.
enum IndexCriterion: Hashable, Sendable {
  /// The value of a label or field. One index serves all selectors that require a value of it.
  case field(SelectorField)
  /// Whether a whole selector matches. The index has only the matches, in the group `matching`.
  case selector(ObjectSelector)

  static let matching: Bytes = []

  var isSelector: Bool { if case .selector = self { true } else { false } }

  /// Returns the group of a stored object.
  func content(of value: Span<UInt8>) -> SelectorField.Content {
    switch self {
    case .field(let field): field.content(of: value)
    case .selector(let selector): selector.matches(stored: value) ? .value(Self.matching) : .absent
    }
  }

  func hash(into hasher: inout Hasher) {
    switch self {
    case .field(let field): hasher.combine(field)
    case .selector(let selector): selector.hashRequirements(into: &hasher)
    }
  }
}
