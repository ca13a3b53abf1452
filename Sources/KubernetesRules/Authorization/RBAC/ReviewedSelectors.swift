internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// The selectors of an access review. A part that cannot be parsed is left out, which can only widen
/// the request, because an object must match all parts.
struct ReviewedSelectors {
  private(set) var fields: [FieldTerm] = []
  private(set) var labels = LabelSelection.query("")
  /// What was left out, in the words of kube-apiserver's `evaluationError`.
  private(set) var omissions: [ByteString] = []

  init(_ attributes: ResourceAttributes) {
    if let selector = attributes.fieldSelector {
      read(selector)
    }
    if let selector = attributes.labelSelector {
      read(selector)
    }
  }

  private mutating func read(_ selector: FieldSelectorAttributes) {
    if selector.requirements.isEmpty {
      let terms = try? FieldTerm.terms(selector.text(\.rawSelector))
      fields = terms ?? []
      return note("fieldSelector", isComplete: terms != nil, keptCount: 0)
    }

    fields = selector.requirements.compactMap { requirement in
      let values = requirement.values.strings
      let isEqual = ["In": true, "NotIn": false][requirement.text(\.operator)]
      guard let isEqual, values.count == 1 else { return nil }
      return FieldTerm(field: requirement.text(\.key), value: values[0], isEqual: isEqual)
    }
    let isComplete = fields.count == selector.requirements.count
    note("fieldSelector", isComplete: isComplete, keptCount: fields.count)
  }

  private mutating func read(_ selector: LabelSelectorAttributes) {
    if selector.requirements.isEmpty {
      let text = selector.text(\.rawSelector)
      labels = .query(text)
      return note("labelSelector", isComplete: (try? LabelSelector(text)) != nil, keptCount: 0)
    }

    let known = selector.requirements.compactMap { requirement -> LabelSelector.Requirement? in
      let key = requirement.text(\.key)
      switch requirement.text(\.operator) {
      case "In": return .isOneOf(key, requirement.values.strings)
      case "NotIn": return .isNoneOf(key, requirement.values.strings)
      case "Exists": return .exists(key)
      case "DoesNotExist": return .isAbsent(key)
      default: return nil
      }
    }
    labels = .listed(known)
    let isComplete = known.count == selector.requirements.count
    note("labelSelector", isComplete: isComplete, keptCount: known.count)
  }

  private mutating func note(_ field: ByteString, isComplete: Bool, keptCount: Int) {
    if isComplete { return }
    let extent = keptCount == 0 ? "ignored" : "partially ignored"
    omissions.append("spec.resourceAttributes.\(field) \(extent) due to parse error")
  }
}
