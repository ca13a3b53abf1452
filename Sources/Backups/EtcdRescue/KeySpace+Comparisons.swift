internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Judges the comparisons of a logged transaction again.
extension KeySpace {
  struct Judgement {
    var holds: Bool
    var isCertain: Bool
  }

  /// What is unknown is taken to hold, because most requests succeed.
  mutating func judge(_ comparison: Comparison) -> Judgement {
    let unknown = Judgement(holds: true, isCertain: false)
    guard comparison.keys.isSingleKey else { return unknown }
    let state = keys[comparison.keys.key]
    if let revision = comparison.expectedRevision { return judge(state, hasRevision: revision) }
    guard state.map(isKnown) ?? hasAllKeys else { return unknown }

    let version = state?.version
    let (actual, expected): (Int64, Int64)
    switch comparison.target {
    case .version(let number): (actual, expected) = (version?.number ?? 0, number)
    case .createRevision(let revision): (actual, expected) = (version?.created ?? 0, revision)
    case .modRevision(let revision): (actual, expected) = (version?.modified ?? 0, revision)
    case .lease(let lease):
      let holds = comparison.relation.holds(version?.lease.rawValue ?? 0, lease)
      return Judgement(holds: holds, isCertain: true)
    case .value(let value):
      guard let version else { return Judgement(holds: false, isCertain: true) }
      guard [.equal, .notEqual].contains(comparison.relation) else { return unknown }
      let isEqual = version.value == .init(value)
      return Judgement(holds: isEqual == (comparison.relation == .equal), isCertain: true)
    }

    // The numbers of a key that exists are at least 1.
    if version != nil, actual == 0, expected > 0 { return unknown }
    let least = version == nil ? 0 : max(actual, 1)
    return Judgement(holds: comparison.relation.holds(least, expected), isCertain: true)
  }

  private mutating func judge(_ state: State?, hasRevision revision: Int64) -> Judgement {
    guard let state else {
      return Judgement(holds: revision == 0 || !hasAllKeys, isCertain: hasAllKeys)
    }
    let known = isKnown(state)
    let isCurrent = state.epoch == epoch
    if revision == 0 {
      // Whether an assumed creation has failed or not, the key exists.
      let exists = state.version != nil && state.doubt?.isLeftOut != true && isCurrent
      let wasCreated = exists && state.dependsOnItself && state.after == 0
      return Judgement(holds: !exists, isCertain: known || wasCreated)
    }

    guard let version = state.version else {
      let holds = !known && revision > state.after
      return Judgement(holds: holds, isCertain: !holds)
    }
    if revision == version.modified { return Judgement(holds: true, isCertain: known) }

    let isFromDatabase = !state.isGuarded && version.modified != 0
    if revision <= state.after || isFromDatabase && (known || revision < version.modified) {
      return Judgement(holds: false, isCertain: true)
    }
    // The revision of a write that the replay has counted disagrees, so the count may be wrong.
    guard version.modified == 0, isCurrent, state.isGuarded, revision <= RescueLimits.revisionMax,
      known || revision >= firstLogged ?? .max
    else { return Judgement(holds: true, isCertain: false) }

    if known {
      firstLogged = min(firstLogged ?? revision, revision)
    }
    revisions = max(revisions.lowerBound, revision)...max(revisions.upperBound, revision)
    return Judgement(holds: true, isCertain: true)
  }
}

extension Comparison {
  /// The revision that kube-apiserver's kind of comparison expects. Zero expects no key.
  var expectedRevision: Int64? {
    guard keys.isSingleKey, relation == .equal, case .modRevision(let revision) = target else {
      return nil
    }
    return revision
  }
}

extension Comparison.Relation {
  fileprivate func holds(_ actual: Int64, _ expected: Int64) -> Bool {
    switch self {
    case .equal: actual == expected
    case .notEqual: actual != expected
    case .less: actual < expected
    case .greater: actual > expected
    }
  }
}
