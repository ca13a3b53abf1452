internal import Authorization
internal import Primitives

/// The steps by which a subject obtains a capability, in the order in which it takes them.
struct Chain {
  var subject: Capability
  /// Each step's text starts with the identity that takes it.
  var steps: [Step] = []
  /// Whether it uses a right of the subject itself that a new cluster lacks. Otherwise the chain
  /// belongs to one of the subject's groups, or to a built-in controller.
  var isOwn = false

  var title: ByteString { subject.origin.map { "\($0.kind) \($0.name)" } ?? "" }
  var isDirect: Bool { !steps.contains(where: \.takesAction) }
  var summary: ByteString { steps.map(\.text).joined(separator: "; ") }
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
    var (chain, seen) = (Chain(subject: origin), Set<Int>())
    /// Appends the steps to a capability, and returns the evidence for the step that needs it.
    func explain(_ capability: Int) -> [Evidence] {
      var record = lastGain[capability]
      while let index = record, gains[index].subjects & bit == 0 { record = gains[index].previous }
      guard let record else { return [] }

      let index = gains[record].step
      var step = steps[index]
      if step.takesAction, !seen.insert(index).inserted { return [] }
      chain.isOwn =
        chain.isOwn
        || step.evidence.contains { origin == .subject($0.grant.subject) && !$0.isDefault }
        || step.technique == "etcd"
      step.evidence += edges[index].needs.flatMap(explain)
      if step.technique.isEmpty { return step.evidence }
      step.text = "\(step.evidence.first?.grant.subject.title ?? chain.title) \(step.text)"
      chain.steps.append(step)
      return []
    }
    _ = explain(goal)
    return chain
  }
}
