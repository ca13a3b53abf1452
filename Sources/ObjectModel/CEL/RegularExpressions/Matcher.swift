internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Runs a regular expression as a Pike VM, which advances all threads in lockstep and never backtracks.
struct Matcher {
  private struct Thread {
    var step: Int
    /// The position at which this thread's match started.
    var start: Int
  }

  private let expression: RegularExpression
  let text: [Unicode.Scalar]
  private var pending: [Int] = []
  /// The last input position at which each instruction was reached. An instruction runs at most once per position.
  private var seen: [Int]
  private var work = 0

  init(_ expression: RegularExpression, _ text: ByteString) {
    self.expression = expression
    self.text = Array(text)
    seen = Array(repeating: -1, count: expression.steps.count)
  }

  /// Returns the leftmost match with Perl's preferences. Its end is exact only if `wantsEnd`.
  /// - Parameter charge: receives the number of steps taken, and can throw to abort the search.
  mutating func search(
    from start: Int, wantsEnd: Bool, charge: (Int) throws -> Void
  ) rethrows -> Range<Int>? {
    var threads: [Thread] = []
    var next: [Thread] = []
    work += seen.count / 16
    for index in seen.indices { seen[index] = -1 }
    var found: Range<Int>?
    var offset = start
    let isAnchored = if case .check(.textStart) = expression.steps[0] { true } else { false }
    while true {
      next.removeAll(keepingCapacity: true)
      if threads.isEmpty, found != nil || (isAnchored && offset > 0) { break }
      if found == nil { follow(0, from: offset, at: offset, into: &threads) }
      let scalar = offset < text.count ? text[offset] : nil
      for thread in threads {
        work += 1
        switch expression.steps[thread.step] {
        case .take(let set):
          guard let scalar, set.contains(scalar) else { continue }
          follow(thread.step + 1, from: thread.start, at: offset + 1, into: &next)
        case .match:
          found = thread.start..<offset
          if !wantsEnd {
            WorkBudget.charge(steps: work)
            return found
          }
        default: continue
        }
        // The remaining threads have lower priority than this match.
        if case .match = expression.steps[thread.step] { break }
      }
      if work > 512 {
        try charge(work)
        work = 0
      }
      if scalar == nil { break }
      swap(&threads, &next)
      offset += 1
    }
    try charge(work)
    work = 0
    return found
  }

  /// Adds the epsilon closure of an instruction to `list`, in priority order.
  private mutating func follow(
    _ step: Int, from start: Int, at offset: Int, into list: inout [Thread]
  ) {
    pending.append(step)
    while let step = pending.popLast() {
      if seen[step] == offset { continue }
      seen[step] = offset
      work += 1
      switch expression.steps[step] {
      case .jump(let target): pending.append(target)
      case .split(let first, let second):
        pending.append(second)
        pending.append(first)
      case .check(let assertion): if holds(assertion, at: offset) { pending.append(step + 1) }
      case .take, .match: list.append(Thread(step: step, start: start))
      }
    }
  }

  private func holds(_ assertion: Assertion, at offset: Int) -> Bool {
    switch assertion {
    case .textStart: offset == 0
    case .textEnd: offset == text.count
    case .lineStart: offset == 0 || text[offset - 1] == "\n"
    case .lineEnd: offset == text.count || text[offset] == "\n"
    case .wordBoundary: isWord(offset - 1) != isWord(offset)
    case .noWordBoundary: isWord(offset - 1) == isWord(offset)
    }
  }

  private func isWord(_ offset: Int) -> Bool {
    text.indices.contains(offset) && PatternParser.isWord(text[offset])
  }
}
