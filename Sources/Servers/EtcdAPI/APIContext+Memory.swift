internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory

extension APIContext {
  /// Runs `body` on the call's event loop once it has its memory, or else fails the call.
  func withMemory(
    _ bytes: Int, for use: MemoryUse, _ call: ServerCall,
    _ body: @escaping @Sendable (MemoryReservation) -> Void
  ) {
    let admission = member.memory.request(bytes, for: use) { granted in
      call.execute {
        guard let granted, !call.isFinished else { return call.finish(.tooManyRequests) }
        body(granted)
      }
    }
    switch admission {
    case .granted(let granted): body(granted)
    case .queued: break
    case .refused: call.finish(.tooManyRequests)
    }
  }

  /// Waits for the memory that a read has lacked and then calls `again`, or else fails the call.
  /// Call it on the event loop.
  func repeatRead(
    after failed: ReadAllowance, _ call: ServerCall,
    _ again: @escaping @Sendable (ReadAllowance) -> Void
  ) {
    // Reads that held memory while they wait could block each other.
    failed.end()

    switch failed.remedy {
    case .refuse(.busy): call.finish(.noMemory)
    case .refuse(.tooLarge(let bytesMax)): call.finish(.tooLarge(forMemory: bytesMax))
    case .wait(let bytes, let attempt):
      withMemory(bytes, for: .response, call) { again(ReadAllowance(for: attempt, granted: $0)) }
    }
  }
}

extension CallStatus {
  static func tooLarge(forMemory bytesMax: Int) -> CallStatus {
    CallStatus(.invalidArgument, "etcdserver: \(MemoryShortage.tooLarge(bytesMax: bytesMax))")
  }
}
