internal import Glibc
package import KeelsonPrimitives

/// Bounds the work of one request (docs/adr/0026-work-budget.md).
///
/// Code whose work can outgrow its input charges the thread's current budget with `spend`, and
/// returns early if that fails. What it returns then is arbitrary: an exceeded budget stays
/// exceeded, and `run` discards the result. So nothing may be cached while `isExceeded`.
package struct WorkBudget: Sendable {
  package enum Limit: Error, Sendable {
    case steps, bytes, depth, deadline, cancellation
  }

  package struct Allowance: Sendable {
    package var steps: Int
    package var bytes: Int

    package init(steps: Int, bytes: Int) { (self.steps, self.bytes) = (steps, bytes) }

    package static var request: Self {
      Self(steps: WorkLimits.workSteps, bytes: WorkLimits.workBytes)
    }

    /// About 3 ms. Work that exceeds it must be repeated on a worker.
    package static var eventLoop: Self { Self(steps: 300_000, bytes: 256 * 1024) }
  }

  /// The steps and bytes that have been charged.
  package private(set) var steps = 0
  package private(set) var bytes = 0
  /// The first limit that was exceeded.
  package private(set) var exceeded: Limit?
  private let allowance: Allowance
  private let interruption: (@Sendable () -> Limit?)?
  private var nextPoll = Self.pollSteps
  private var depth = 0

  private static var pollSteps: Int { 100_000 }

  /// - Parameter interruption: returns `deadline` or `cancellation` to stop the work. It is polled
  ///   about once in each millisecond of work.
  package init(_ allowance: Allowance = .request, interruption: (@Sendable () -> Limit?)? = nil) {
    self.allowance = allowance
    self.interruption = interruption
  }

  // MARK: Running work

  /// Runs `body` with this budget. If it exceeds a limit, `failure` replaces its result or error.
  package mutating func run<Output, Failure>(
    or failure: (Limit) -> Failure, _ body: () throws(Failure) -> Output
  ) throws(Failure) -> Output {
    try install { () throws(Failure) in try Self.run(or: failure, body) }
  }

  /// Runs `body` in the same way with the current budget, or else with that of a new request.
  package static func run<Output, Failure>(
    or failure: (Limit) -> Failure, _ body: () throws(Failure) -> Output
  ) throws(Failure) -> Output {
    if unsafe current == nil {
      var budget = WorkBudget()
      return try budget.run(or: failure, body)
    }
    let output: Output
    do { output = try body() } catch { throw exceeded.map(failure) ?? error }
    if let exceeded { throw failure(exceeded) }
    return output
  }

  /// Runs work that presents a stored object, and must not fail. It gets a smaller budget of its
  /// own, and has to return a usable result if it exceeds that. The current budget pays the steps.
  package static func presenting<Output>(_ body: () -> Output) -> Output {
    var steps = WorkLimits.presentationSteps
    if let outer = unsafe current?.pointee {
      steps = outer.exceeded == nil ? min(steps, outer.allowance.steps - outer.steps) : 0
    }
    var budget = WorkBudget(Allowance(steps: steps, bytes: WorkLimits.workBytes))
    defer { charge(steps: min(budget.steps, steps + 1)) }
    return budget.install(body)
  }

  /// Runs work without a budget. It must be linear in the size of its input, and its result must
  /// serve many requests, so that the first one does not fail where the next would succeed.
  package static func exempting<Output>(_ body: () -> Output) -> Output {
    let outer = unsafe current
    defer { unsafe pthread_setspecific(key, outer) }
    pthread_setspecific(key, nil)
    return body()
  }

  private mutating func install<Output, Failure>(_ body: () throws(Failure) -> Output)
    throws(Failure) -> Output
  {
    let outer = unsafe Self.current
    defer { unsafe pthread_setspecific(Self.key, outer) }
    return try unsafe withUnsafeMutablePointer(to: &self) { budget throws(Failure) in
      invariant(unsafe pthread_setspecific(Self.key, budget) == 0, "no memory for a work budget")
      return try body()
    }
  }

  private static let key: pthread_key_t = {
    var key = pthread_key_t()
    invariant(unsafe pthread_key_create(&key, nil) == 0, "no thread-specific key is left")
    return key
  }()

  private static var current: UnsafeMutablePointer<WorkBudget>? {
    unsafe pthread_getspecific(key)?.assumingMemoryBound(to: WorkBudget.self)
  }

  // MARK: Charging

  /// Charges for work that is about to be done, and returns whether to do it. Four bytes are also
  /// a step. Without a current budget, all work is allowed.
  package static func spend(steps: Int = 0, bytes: Int = 0) -> Bool {
    unsafe current?.pointee.add(steps, bytes) ?? true
  }

  /// Charges for work that cannot stop. The next `spend` of a caller stops instead.
  package static func charge(steps: Int = 0, bytes: Int = 0) {
    _ = spend(steps: steps, bytes: bytes)
  }

  /// Runs `body`, and returns what it has charged.
  package static func measure<Output, Failure>(
    _ body: () throws(Failure) -> Output
  ) throws(Failure) -> (output: Output, cost: Allowance) {
    guard let budget = unsafe current else { return (try body(), Allowance(steps: 0, bytes: 0)) }
    let before = unsafe budget.pointee
    let output = try body()
    let bytes = unsafe budget.pointee.bytes - before.bytes
    let steps = unsafe budget.pointee.steps - before.steps - bytes / 4
    return (output, Allowance(steps: max(0, steps), bytes: bytes))
  }

  /// The limit that the current budget has exceeded, if any.
  package static var exceeded: Limit? { unsafe current?.pointee.exceeded }
  package static var isExceeded: Bool { exceeded != nil }

  /// Enters levels of a recursion. Only if that succeeds must the caller continue, and `ascend`.
  package static func descend(_ levels: Int = 1) -> Bool {
    unsafe current?.pointee.enter(levels) ?? true
  }

  package static func ascend(_ levels: Int = 1) { unsafe current?.pointee.depth -= levels }

  private mutating func add(_ moreSteps: Int, _ moreBytes: Int) -> Bool {
    guard exceeded == nil else { return false }
    steps += moreSteps + moreBytes / 4
    bytes += moreBytes
    if bytes > allowance.bytes {
      exceeded = .bytes
    } else if steps > allowance.steps {
      exceeded = .steps
    } else if steps >= nextPoll {
      nextPoll = steps + Self.pollSteps
      exceeded = interruption?()
    }
    return exceeded == nil
  }

  private mutating func enter(_ levels: Int) -> Bool {
    if exceeded == nil, depth + levels > WorkLimits.workDepth { exceeded = .depth }
    guard exceeded == nil else { return false }
    depth += levels
    return true
  }
}

extension WorkBudget.Limit {
  /// Completes a sentence about the work, such as "the request …".
  package var predicate: ByteString {
    switch self {
    case .steps: "needs more than \(WorkLimits.workSteps) steps of work (workSteps)"
    case .bytes:
      "produces more than \(WorkLimits.workBytes) bytes of values and messages (workBytes)"
    case .depth: "needs more than \(WorkLimits.workDepth) levels of recursion (workDepth)"
    case .deadline: "did not complete before its deadline"
    case .cancellation: "was cancelled by its client"
    }
  }
}
