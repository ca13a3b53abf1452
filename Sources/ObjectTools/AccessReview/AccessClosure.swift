internal import KeelsonAuthorization
internal import KeelsonPrimitives

/// The steps by which a subject obtains a capability, in the order in which it takes them.
struct Chain {
  /// A step as it is reported. Its text starts with the identity that takes it.
  typealias Link = (technique: ByteString, text: ByteString, evidence: [ByteString])
  /// A right that a step uses, with the binding or the earlier step that gives it.
  typealias Use = (holder: ByteString, text: ByteString)

  var subject: Capability
  var steps: [Link] = []
  /// Whether it uses a right of the subject itself that a new cluster lacks. Otherwise the chain
  /// belongs to one of the subject's groups, or to a built-in controller.
  var isOwn = false
  /// The first grant by which the subject has such a right.
  var ownGrant: RoleGrant?

  var title: ByteString { subject.origin.map { "\($0.kind) \($0.name)" } ?? "" }
  var isDirect: Bool { steps.allSatisfy { $0.technique == "admin" } }
  var summary: ByteString { steps.map(\.text).joined(separator: "; ") }

  /// Appends a step if it is needed, and returns the evidence for the step that builds on it.
  mutating func append(_ step: Step, _ uses: [Use], for recipient: ByteString) -> [Use] {
    let actor = uses.first?.holder ?? title
    let passesToItself = step.technique == "delegate" && step.isBinding && actor == recipient
    if step.technique.isEmpty || passesToItself { return uses }

    let ending = step.isBinding ? " to \(actor == recipient ? "itself" : recipient)" : ""
    let evidence = uses.map { $0.holder == actor ? $0.text : "\($0.text), as \($0.holder)" }
    let link = (step.technique, "\(actor) \(step.text)\(ending)", evidence)
    let index = steps.firstIndex { $0 == link } ?? steps.count
    if index == steps.count { steps.append(link) }

    // A step that fills a role names that role's holder last.
    let holder = step.isBinding ? recipient : uses.last?.holder ?? recipient
    return [(holder, (step.gives.map { "\($0.title), by " } ?? "") + "step \(index + 1)")]
  }
}

/// Computes which subjects can obtain some capabilities (ADR 29).
///
/// It collects the steps that can lead to the goals. Then it starts from each subject, and takes
/// every step whose preconditions hold, in rounds, until nothing changes. So a goal is reached in
/// the fewest rounds. Cost: linear in the steps, for each 128 subjects.
struct AccessClosure {
  /// One bit for each of the subjects that are followed together.
  private typealias Subjects = UInt128

  /// Records that some subjects have obtained a capability, and links to its previous record.
  private struct Gain {
    var subjects: Subjects
    var step: Int
    var previous: Int?
  }

  /// The goals come first. All other arrays refer to capabilities and steps by their indices.
  private var capabilities: [Capability] = []
  private var indices: [Capability: Int] = [:]
  private var steps: [Step] = []
  private var edges: [(needs: [Int], gain: Int, takesAction: Bool)] = []
  /// The steps that need each capability.
  private var uses: [[Int]] = []
  private let goals: [Int]

  private var held: [Subjects] = []
  private var gains: [Gain] = []
  private var lastGain: [Int?] = []

  /// - Parameter goals: distinct ones. The search for a subject ends when it has the first one.
  init(goals: [Capability], _ table: consuming StepTable) {
    self.goals = Array(goals.indices)
    // Growing these would take a tenth of the time. Pages that stay unused cost nothing.
    indices.reserveCapacity(64 * table.namespaces.count)
    steps.reserveCapacity(256 * table.namespaces.count)
    for goal in goals { _ = index(of: goal) }
    var gain = 0
    while gain < capabilities.count {
      for step in table.steps(to: capabilities[gain]) {
        let needs = step.needs.map { index(of: $0) }
        for need in needs { uses[need].append(steps.count) }
        edges.append((needs, gain, step.takesAction))
        steps.append(step)
      }
      gain += 1
    }
  }

  private mutating func index(of capability: Capability) -> Int {
    if let index = indices[capability] { return index }
    indices[capability] = capabilities.count
    capabilities.append(capability)
    uses.append([])
    return capabilities.count - 1
  }

  /// Returns, for each subject, the grants that some step towards a goal relies on, on any path.
  func usedGrants() -> [AccessSubject: [RoleGrant]] {
    var bindings: [AccessSubject: Set<[ByteString]>] = [:]
    var used: [AccessSubject: [RoleGrant]] = [:]
    for grant in steps.lazy.flatMap(\.evidence).map(\.grant)
    where bindings[grant.subject, default: []].insert([grant.namespace, grant.binding]).inserted {
      used[grant.subject, default: []].append(grant)
    }
    return used
  }

  /// Calls `body` for each subject that reaches goals, with their indices and a source of chains.
  mutating func forEachSubject(_ body: (Capability, [Int], (Int) -> Chain) -> Void) {
    let origins = capabilities.filter { $0.origin != nil }
    for start in stride(from: 0, to: origins.count, by: Subjects.bitWidth) {
      let batch = Array(origins[start...].prefix(Subjects.bitWidth))
      saturate(batch)
      for (position, origin) in batch.enumerated() {
        let bit = Subjects(1) << position
        let reached = goals.filter { held[$0] & bit != 0 }
        if !reached.isEmpty { body(origin, reached) { chain(of: origin, bit, to: $0) } }
      }
    }
  }

  private mutating func saturate(_ origins: [Capability]) {
    held = Array(repeating: 0, count: capabilities.count)
    (gains, lastGain) = ([], Array(repeating: nil, count: capabilities.count))
    var (implied, actions) = (ArraySlice<Int>(), [Int]())
    func add(_ subjects: Subjects, to capability: Int, by step: Int?) {
      let new = subjects & ~held[capability] & ~held[0]
      if new == 0 { return }
      held[capability] |= new
      if let step {
        gains.append(Gain(subjects: new, step: step, previous: lastGain[capability]))
        lastGain[capability] = gains.count - 1
      }
      for use in uses[capability] {
        if edges[use].takesAction { actions.append(use) } else { implied.append(use) }
      }
    }
    func able(to step: Int) -> Subjects { edges[step].needs.reduce(.max) { $0 & held[$1] } }

    for (position, origin) in origins.enumerated() {
      // An etcd user is assumed to have some credential for the Kubernetes API too.
      let subject = if case .subject(let subject) = origin { subject } else { AccessSubject("") }
      for own in [origin] + subject.withGroups.map(Capability.subject) {
        if let index = indices[own] { add(1 << position, to: index, by: nil) }
      }
    }
    repeat {
      while let step = implied.popFirst() { add(able(to: step), to: edges[step].gain, by: step) }
      // What a round gains counts only from the next one on.
      let round = actions.sorted().map { (step: $0, subjects: able(to: $0)) }
      actions = []
      for (step, subjects) in round { add(subjects, to: edges[step].gain, by: step) }
    } while !implied.isEmpty || !actions.isEmpty
  }

  private func chain(of origin: Capability, _ bit: Subjects, to goal: Int) -> Chain {
    var (chain, known) = (Chain(subject: origin), [Int: [ByteString: [Chain.Use]]]())
    /// Appends the steps by which an identity obtains a capability, and returns the evidence for it.
    func explain(_ capability: Int, for recipient: ByteString) -> [Chain.Use] {
      if let uses = known[capability]?[recipient] { return uses }
      var record = lastGain[capability]
      while let index = record, gains[index].subjects & bit == 0 { record = gains[index].previous }
      guard let record else { return [] }

      let (step, needs) = (steps[gains[record].step], edges[gains[record].step].needs)
      let ownRight = step.evidence.first { origin == .subject($0.grant.subject) && !$0.isDefault }
      chain.ownGrant = chain.ownGrant ?? ownRight?.grant
      chain.isOwn = chain.isOwn || ownRight != nil || step.technique == "etcd"
      let own: [Chain.Use] = step.evidence.map { ($0.grant.subject.title, $0.text) }
      let actor = own.first?.holder ?? (step.technique.isEmpty ? recipient : chain.title)
      var uses = chain.append(step, own + needs.flatMap { explain($0, for: actor) }, for: recipient)
      switch capabilities[capability] {
      // Later steps name the identity or the binding itself.
      case .subject, .actor, .member, .kubelet, .host, .rule: uses = []
      default: break
      }
      known[capability, default: [:]][recipient] = uses
      return uses
    }
    _ = explain(goal, for: chain.title)
    return chain
  }
}
