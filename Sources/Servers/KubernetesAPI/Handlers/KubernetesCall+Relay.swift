internal import KeelsonAPIMachinery
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRequests

extension KubernetesCall {
  /// Passes an authorized and admitted request to the proxy. Callable from any thread.
  func relay(_ route: ProxyRoute, warnings: [ByteString] = []) {
    responder.execute { [self] in
      let client = RelayedCall(
        call: self, user: requester, isLongRunning: attributes.isLongRunning || request.isUpgrade,
        warnings: warnings)
      // A hung backend must not make other large requests queue.
      guard responder.yieldRequestBudget(),
        let relay = Relay(route, for: client, through: context.proxy)
      else {
        return reject(.tooManyRequests)
      }
      rejectingErrors { () throws(APIError) in
        if client.isLongRunning { try register(relay) }
        relay.start()
      }
    }
  }

  /// Makes a stream end like a watch: on shutdown, on a revocation, and without a leader, when this
  /// member would learn of none.
  private func register(_ relay: Relay) throws(APIError) {
    let token = try context.streams.add { [responder] in
      responder.execute { relay.fail(.stopping) }
    } onRecheck: { [responder] in
      responder.execute { relay.recheck() }
    }
    relay.onEnd = { [streams = context.streams] in streams.remove(token) }
  }
}

private struct RelayedCall: ProxyClient {
  let call: KubernetesCall
  let user: UserInfo
  let isLongRunning: Bool
  let warnings: [ByteString]

  var request: HTTPRequest { call.request }
  var responder: HTTPResponder { call.responder }
  private var upgradeHeaders: Headers? { call.results.upgradeHeaders }

  func begin(status: Int, headers: Headers) {
    var headers = upgradeHeaders ?? headers
    for warning in call.responseHeaders(warnings: warnings).all(named: "warning") {
      headers.append("warning", warning)
    }
    call.finish(
      call, EncodedResponse(status: upgradeHeaders == nil ? status : 101, headers: headers))
    // A log over WebSocket starts with an empty message, as in kube-apiserver.
    write([])
  }

  func write(_ bytes: Bytes) {
    guard let accepted = upgradeHeaders else { return responder.write(bytes) }
    let isText = accepted.first(named: "sec-websocket-protocol") == "base64.binary.k8s.io"
    responder.write(
      messages: [(isText ? Bytes(Base64.encoded(bytes).utf8) : bytes)[...]], isText: isText)
  }

  func reject(_ error: APIError) { call.reject(error) }

  func reauthorize(completion: @escaping @Sendable (APIError?) -> Void) {
    call.markTokenStale()
    call.reauthorizeWatch(through: .zero, completion: completion)
  }
}
