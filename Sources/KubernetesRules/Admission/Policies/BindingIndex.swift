internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The bindings of one policy, each indexed by the rarest label that its selectors require.
///
/// The index only rules bindings out. Their matchers decide about the others.
struct BindingIndex: Sendable {
  private struct Label: Hashable {
    let isOfNamespace: Bool
    let key: ByteString
    let value: ByteString
  }

  /// The bindings, sorted by name. The other properties hold positions in this list.
  let all: [PolicyBinding]
  private var byLabel: [Label: [Int]] = [:]
  private var indexedByNamespace: [Int] = []
  private var unindexed: [Int] = []

  init(_ bindings: [PolicyBinding]) {
    all = bindings
    let choices = bindings.map {
      Self.labels(in: $0.matcher.namespaceSelector, isOfNamespace: true)
        + Self.labels(in: $0.matcher.objectSelector, isOfNamespace: false)
    }
    var counts: [Label: Int] = [:]
    for label in choices.joined().joined() {
      counts[label, default: 0] += 1
    }
    func frequency(_ labels: [Label]) -> Int { labels.reduce(0) { $0 + counts[$1, default: 0] } }

    for (position, choice) in choices.enumerated() {
      let rarest = choice.map { (labels: $0, frequency: frequency($0)) }
        .min { $0.frequency < $1.frequency }
      guard let labels = rarest?.labels, let first = labels.first else {
        unindexed.append(position)
        continue
      }
      for label in labels {
        byLabel[label, default: []].append(position)
      }
      if first.isOfNamespace {
        indexedByNamespace.append(position)
      }
    }
  }

  /// Returns lists of labels. A selected object has a label of each list.
  private static func labels(in selector: Value?, isOfNamespace: Bool) -> [[Label]] {
    LabelEquality.all(in: selector).map { equality in
      equality.values.map { Label(isOfNamespace: isOfNamespace, key: equality.key, value: $0) }
    }
  }

  /// Returns the bindings that match a request, sorted by name.
  func matching(_ request: AdmissionAttributes, in namespace: Value?) -> [PolicyBinding] {
    let candidates = candidates(for: request, in: namespace)
    WorkBudget.charge(steps: 50 * candidates.count)
    return candidates.filter { $0.matcher.match(request, in: namespace) != nil }
  }

  /// Returns a superset of the matching bindings, sorted by name.
  func candidates(for request: AdmissionAttributes, in namespace: Value?) -> [PolicyBinding] {
    if byLabel.isEmpty || all.count == 1 { return all }
    var positions = Set(unindexed)
    func addBindings(of object: Value?, isNamespace: Bool) {
      let labels = MapView<ByteString>(raw: object?.metadata[\.labels] ?? .null)
      WorkBudget.charge(steps: 10 * labels.count)
      for (key, value) in labels {
        let label = Label(isOfNamespace: isNamespace, key: key, value: value)
        positions.formUnion(byLabel[label] ?? [])
      }
    }

    addBindings(of: request.object, isNamespace: false)
    addBindings(of: request.old, isNamespace: false)
    if request.namespace.isEmpty {
      // A namespace selector never excludes cluster-scoped objects other than Namespaces.
      positions.formUnion(indexedByNamespace)
    } else {
      addBindings(of: request.selectedNamespace(namespace), isNamespace: true)
    }
    return positions.sorted().map { all[$0] }
  }
}
