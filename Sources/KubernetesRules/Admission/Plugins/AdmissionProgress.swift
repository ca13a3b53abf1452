public import KeelsonDocuments
internal import KeelsonEncoding
public import KeelsonPrimitives
internal import KeelsonRequests

/// The results of the costly steps that the plans of a write have taken before they waited for a webhook.
///
/// The next plan resumes with them, so the work of a write is linear in the number of its webhooks. The results hold
/// only while the records are unchanged. Like its request, the object is used by one thread at a time.
package final class AdmissionProgress: @unchecked Sendable {
  fileprivate struct Step {
    let input: Value?
    let result: Any
    let cost: WorkBudget.Allowance
  }

  fileprivate var steps: [ByteString: Step] = [:]
  let fieldCache = FieldJSONCache()

  package init() {}
}

extension AdmissionChain {
  /// Runs a step without side effects, unless an earlier plan of the write has.
  /// - Parameter input: all that the result depends on, besides the name, the request and its records.
  @inlinable @inline(__always)
  package func once<Result, Failure>(
    _ name: ByteString, of input: Value? = nil, _ step: () throws(Failure) -> Result
  ) throws(Failure) -> Result {
    // Most writes call no webhook, and should not pay for generic code.
    try isResumable ? resumed(name, input, step) : step()
  }

  @usableFromInline var isResumable: Bool { progress != nil }

  @usableFromInline
  func resumed<Result, Failure>(
    _ name: ByteString, _ input: Value?, _ step: () throws(Failure) -> Result
  ) throws(Failure) -> Result {
    guard let progress else { return try step() }
    if let known = progress.steps[name], known.input == input, let result = known.result as? Result
    {
      // All steps of a write share one budget, also across plans.
      WorkBudget.charge(steps: known.cost.steps, bytes: known.cost.bytes)
      return result
    }

    let (result, cost) = try WorkBudget.measure(step)
    // A step continues with a placeholder if it exceeds the budget, or if a conversion is missing.
    let conversions = target.conversions
    if !WorkBudget.isExceeded, conversions?.pendingCall == nil, conversions?.failure == nil {
      progress.steps[name] = .init(input: input, result: result, cost: cost)
    }
    return result
  }
}
