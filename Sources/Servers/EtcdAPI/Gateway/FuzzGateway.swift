internal import KeelsonEtcdProtocol
public import KeelsonPrimitives
internal import SwiftProtobuf

/// The fuzzing entry point that parses arbitrary bytes as a request body for every gateway path. It traps if an
/// accepted request does not survive a JSON round trip.
public func fuzzGatewayBody(_ bytes: Bytes) {
  var values = JSONValueSplitter(bytes)
  // Each value consumes at least one byte, so the loop terminates.
  while let text = (try? values.next()) ?? nil {
    for form in GatewayMethod.all { _ = try? form.request(text) }
    checkStable(text, Etcdserverpb_TxnRequest.self)
    checkStable(text, Etcdserverpb_WatchRequest.self)
    checkStable(text, Etcdserverpb_AlarmRequest.self)
    checkStable(text, V3electionpb_ProclaimRequest.self)
  }
}

private func checkStable<M: Message>(_ text: Bytes, _ type: M.Type) {
  guard let message = try? GatewayJSON.protobuf(from: text, as: M.self) else { return }
  guard let json = try? GatewayJSON.text(ofProtobuf: message, as: M.self) else {
    return invariant(false, "a request that was read cannot be encoded as JSON")
  }
  let again = try? GatewayJSON.protobuf(from: json, as: M.self)
  invariant(again == message, "a request does not come through JSON unchanged")
}
