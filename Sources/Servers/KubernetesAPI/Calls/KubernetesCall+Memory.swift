internal import KeelsonAPIMachinery
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonMemory
internal import KeelsonPrimitives
internal import KeelsonRequests

/// A request reserves its memory before it takes any lock, so no holder of memory waits for one
/// that waits for memory.
extension KubernetesCall {
  /// Returns a reservation if there is room now. Otherwise it queues the request, and returns nil.
  /// - Parameter later: then called on the event loop. It gets nil after the request has been
  ///   rejected.
  func reserve(
    _ bytes: Int, for use: MemoryUse, later: @escaping @Sendable (MemoryReservation?) -> Void
  ) -> MemoryReservation? {
    let startTime = RequestTimes.now
    let completion: @Sendable (MemoryReservation?) -> Void = { granted in
      self.responder.execute {
        self.times.add(.queue, since: startTime)
        if granted == nil { self.reject(APIError(MemoryShortage.busy)) }
        later(granted)
      }
    }

    let flow = requester.name.hashValue
    switch context.member.memory.request(bytes, for: use, flow: flow, completion: completion) {
    case .granted(let granted): return granted
    case .queued: break
    case .refused: completion(nil)
    }
    return nil
  }

  /// Holds memory until the response, and runs `body` with it: at once, or later on the event loop.
  func withMemory(_ bytes: Int, for use: MemoryUse, _ body: @escaping @Sendable () -> Void) {
    if reserveMemory(bytes, for: use, later: body) { body() }
  }

  /// Holds memory until the response. Returns false if the request must wait, and `later` is called
  /// in its place.
  func reserveMemory(_ bytes: Int, for use: MemoryUse, later: @escaping @Sendable () -> Void)
    -> Bool
  {
    // A request that is restarted keeps its memory.
    if bytes == 0 || memory != nil { return true }
    let granted = reserve(bytes, for: use) { granted in
      self.memory = granted
      if granted != nil { later() }
    }
    if let granted { memory = granted }
    return granted != nil
  }

  /// Estimates the memory of a write, which is zero for a small one.
  /// - Throws: if the body alone needs more than a request can get. A stored object must stay
  ///   changeable.
  func memoryNeeded(to verb: Verb, _ path: ObjectPath) throws(APIError) -> Int {
    var bytes = 0
    if request.body.count > MemoryEstimate.smallBytes {
      let isProtobuf = header("content-type").hasPrefix(ObjectEncoding.protobuf.mediaType)
      bytes = MemoryEstimate.write(body: request.body, isProtobuf: isProtobuf)
      let largest = context.member.memory.largest
      if bytes > largest { throw APIError(MemoryShortage.tooLarge(bytesMax: largest)) }
    }

    // The body of an update is the whole object. That of other writes may be a small part.
    guard verb != .update || path.subresource != nil, let type = path.resource.type,
      let name = path.name
    else { return bytes }
    let key = type.key(namespace: path.namespace, name: name)
    let stored = context.member.store.get(key, in: key.indices).record?.valueCount ?? 0
    guard stored > MemoryEstimate.smallBytes else { return bytes }
    return max(bytes, MemoryEstimate.write(stored: stored, isCustom: type.isCustom))
  }
}
