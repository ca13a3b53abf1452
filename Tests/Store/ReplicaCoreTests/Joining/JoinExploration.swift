/// A breadth-first search of all event sequences, so that a counterexample is a shortest one.
struct JoinExploration {
  private(set) var states = 1
  private(set) var transitions = 0
  private(set) var violation: JoinModel.Violation?
  /// The events that lead to the violation.
  private(set) var trace: [JoinModel.Event] = []

  init(
    from root: JoinModel, depth: Int, kinds: [JoinModel.Event.Kind] = JoinModel.Event.Kind.allCases
  ) {
    // Hashes of 64 bits stand for the states, of which the last level has too many to keep.
    var seen: Set = [root.hashValue]
    var level = [(root, [JoinModel.Event]())]
    for remaining in (0..<depth).reversed() {
      var next: [(JoinModel, [JoinModel.Event])] = []
      for (model, events) in level {
        for event in model.events where kinds.contains(event.kind) {
          var successor = model
          transitions += 1
          do { try successor.perform(event) } catch {
            (violation, trace) = (error, events + [event])
            return
          }
          guard seen.insert(successor.hashValue).inserted else { continue }
          states += 1
          if remaining > 0 { next.append((successor, events + [event])) }
        }
      }
      level = next
    }
  }
}
