package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The label selector of a request to authorize.
package enum LabelSelection: Hashable, Sendable {
  /// A selector in the syntax of a query. It stays unparsed, because only webhooks use it.
  case query(ByteString)
  /// The requirements that an access review lists.
  case listed([LabelSelector.Requirement])

  /// The requirements as kube-apiserver sends them to a webhook. Those of a query are sorted, so that
  /// equal selectors share a cached decision. An invalid query has none.
  package var requirements: [LabelSelector.Requirement] {
    switch self {
    case .listed(let requirements): return requirements
    case .query(let text):
      let parsed = (try? LabelSelector(text))?.requirements ?? []
      return parsed.map(Self.withSortedValues).sorted { $0.key < $1.key }
    }
  }

  private static func withSortedValues(_ requirement: LabelSelector.Requirement)
    -> LabelSelector.Requirement
  {
    switch requirement {
    case .isOneOf(let key, let values): .isOneOf(key, Set(values).sorted())
    case .isNoneOf(let key, let values): .isNoneOf(key, Set(values).sorted())
    case .exists, .isAbsent, .isGreater, .isLess: requirement
    }
  }
}
