package import KeelsonDocuments
internal import KeelsonPrimitives

extension WorkBudget {
  /// Runs `body` with this budget. If it exceeds a limit, that error replaces its result or error.
  package mutating func run<Output>(
    _ body: () throws(APIError) -> Output
  ) throws(APIError) -> Output {
    try run(or: APIError.init(exceeding:), body)
  }

  /// Runs `body` in the same way with the current budget, or else with that of a new request.
  package static func run<Output>(_ body: () throws(APIError) -> Output) throws(APIError) -> Output
  {
    try run(or: APIError.init(exceeding:), body)
  }

  /// Charges for work that is about to be done, and throws if the current budget is exceeded.
  package static func require(steps: Int = 0, bytes: Int = 0) throws(APIError) {
    if !spend(steps: steps, bytes: bytes), let exceeded { throw APIError(exceeding: exceeded) }
  }
}

extension APIError {
  package init(exceeding limit: WorkBudget.Limit) {
    switch limit {
    case .steps, .bytes, .depth: self = .tooLarge("the request \(limit.predicate)")
    case .deadline, .cancellation:
      self.init(504, "Timeout", "Timeout: the request \(limit.predicate)", Details())
    }
  }
}
