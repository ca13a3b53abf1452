internal import KeelsonPrimitives

/// Finds the watches that are interested in an event, by key range and by partition.
///
/// Partitioned watches with the same range and classifier form a group, which classifies an event once for all of them.
struct WatchMatcher<Element: Sendable>: Sendable {
  /// A handle for removing a registration.
  struct Token: Hashable, Sendable {
    fileprivate var range: RangeMatcher<Subscriber>.Token
    /// The ID within the group that is registered as `range`, or nil for a watch without a partition.
    fileprivate var member: Int?
  }

  fileprivate enum Subscriber: Sendable {
    case watch(Element)
    case group(Group)
  }

  private struct Scope: Hashable, Sendable {
    let range: KeyRange
    let classifier: any RecordClassifier

    static func == (left: Scope, right: Scope) -> Bool {
      left.range == right.range && AnyHashable(left.classifier) == AnyHashable(right.classifier)
    }

    func hash(into hasher: inout Hasher) {
      hasher.combine(range)
      hasher.combine(classifier)
    }
  }

  /// `@unchecked Sendable`: only its matcher has access, and a matcher is not copied.
  fileprivate final class Group: @unchecked Sendable {
    let classifier: any RecordClassifier
    var members: [Int: (element: Element, values: Set<Bytes>)] = [:]
    var membersByValue: [Bytes: Set<Int>] = [:]

    init(_ classifier: any RecordClassifier) { self.classifier = classifier }
  }

  /// The number of watches from which a group classifies events. Fewer are cheaper to notify.
  static var classifyingWatches: Int { 4 }
  /// The maximum number of groups that classify one event. Clients choose the classifiers, and writes wait for them.
  static var classifyingGroups: Int { 8 }
  /// The work of one classification, in units of one notified watch.
  private static var classificationSteps: Int { 64 }

  private var ranges = RangeMatcher<Subscriber>()
  private var tokens: [Scope: RangeMatcher<Subscriber>.Token] = [:]
  private var groups: [RangeMatcher<Subscriber>.Token: (scope: Scope, group: Group)] = [:]
  private var nextMember = 0

  var isEmpty: Bool { ranges.count == 0 }

  /// Registers a watch for a non-empty range.
  mutating func insert(_ range: KeyRange, _ partition: WatchPartition?, _ element: Element) -> Token
  {
    guard let partition else { return Token(range: ranges.insert(range, .watch(element))) }
    let scope = Scope(range: range, classifier: partition.classifier)
    let known = tokens[scope]
    let group = known.flatMap { groups[$0]?.group } ?? Group(partition.classifier)
    let token = known ?? ranges.insert(range, .group(group))
    if known == nil { (tokens[scope], groups[token]) = (token, (scope, group)) }
    nextMember += 1
    group.members[nextMember] = (element, partition.values)
    for value in partition.values { group.membersByValue[value, default: []].insert(nextMember) }
    return Token(range: token, member: nextMember)
  }

  mutating func remove(_ token: Token) {
    if let member = token.member, let (scope, group) = groups[token.range] {
      for value in group.members.removeValue(forKey: member)?.values ?? [] {
        group.membersByValue[value]?.remove(member)
        if group.membersByValue[value]?.isEmpty == true { group.membersByValue[value] = nil }
      }
      guard group.members.isEmpty else { return }
      (tokens[scope], groups[token.range]) = (nil, nil)
    }
    ranges.remove(token.range)
  }

  /// Calls `body` once with each watch that may be interested in an event.
  /// - Returns: the work of the classifications, in units of one notified watch.
  func forEach(interestedIn event: WatchEvent, _ body: (Element) -> Void) -> Int {
    var found: [Group] = []
    ranges.forEach(interestedIn: event.record.key) {
      switch $0 {
      case .watch(let element): body(element)
      case .group(let group): found.append(group)
      }
    }
    return found.isEmpty ? 0 : Self.forEach(in: found, interestedIn: event, body)
  }

  private static func forEach(
    in found: consuming [Group], interestedIn event: WatchEvent, _ body: (Element) -> Void
  ) -> Int {
    if found.count > classifyingGroups { found.sort { $0.members.count > $1.members.count } }
    var steps = 0
    for (rank, group) in found.enumerated() {
      let classifies = rank < classifyingGroups && group.members.count >= classifyingWatches
      if classifies { steps += classificationSteps + event.encodedByteCount / 16 }
      guard classifies, let values = group.classifier.partitions(of: event) else {
        for member in group.members.values { body(member.element) }
        continue
      }
      for (index, value) in values.enumerated() {
        for id in group.membersByValue[value] ?? [] {
          guard let member = group.members[id],
            !values[..<index].contains(where: member.values.contains)
          else { continue }
          body(member.element)
        }
      }
    }
    return steps
  }
}
