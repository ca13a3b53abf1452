internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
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
}

extension CallStatus {
  static func tooLarge(forMemory bytesMax: Int) -> CallStatus {
    CallStatus(.invalidArgument, "etcdserver: \(MemoryShortage.tooLarge(bytesMax: bytesMax))")
  }
}
