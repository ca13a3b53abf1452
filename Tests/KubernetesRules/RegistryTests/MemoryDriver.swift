import KeelsonAPIMachinery
import KeelsonPrimitives
import KeelsonRegistry
import KeelsonRequests

/// Drives a `WriteMachine` on a store in memory, which needs no locks.
protocol MemoryDriver {
  mutating func records(for request: WriteRequest) -> WriteMachine.Records
  func replies(to calls: WebhookCalls) -> WebhookReplies
  mutating func commit(_ transaction: RecordTransaction) throws(APIError) -> WriteMachine.Event
}

extension MemoryDriver {
  func replies(to calls: WebhookCalls) -> WebhookReplies {
    calls.replies(admission: { _ in .none("no webhook") }, conversion: { _ in .none("no webhook") })
  }

  mutating func execute(
    _ request: WriteRequest, transactionBytes: Int = ProtocolLimits.requestBytes
  ) throws(APIError) -> WriteMachine.Completion {
    var machine = WriteMachine(request, transactionBytes: transactionBytes)
    var effect = machine.start()
    while true {
      switch effect {
      case .lock: effect = machine.step(.locked)
      case .read: effect = machine.step(.recordsRead(records(for: machine.request)))
      case .callWebhooks(let calls): effect = machine.step(.webhooksResponded(replies(to: calls)))
      case .commit(let transaction): effect = machine.step(try commit(transaction))
      case .finish(let outcome): return try outcome.get()
      }
    }
  }
}
