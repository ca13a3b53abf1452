internal import KeelsonEtcdProtocol
internal import KeelsonHTTPTransport
internal import SwiftProtobuf

/// Whether a server responds to a progress request only after it has sent all earlier events.
package enum ProgressOrdering: Sendable {
  case afterEvents
  /// A watch that resumed from the revision of such a response could miss events.
  case mayOvertakeEvents

  /// etcd guarantees the order since 3.4.31 and 3.5.13.
  package init(serverVersion: String) {
    let numbers = serverVersion.split(separator: ".").map { Int($0.prefix { $0.isNumber }) ?? 0 }
    let fixed = numbers.starts(with: [3, 4]) ? [3, 4, 31] : [3, 5, 13]
    self = numbers.lexicographicallyPrecedes(fixed) ? .mayOvertakeEvents : .afterEvents
  }
}

extension StoreClient {
  /// Asks one server for its version. Returns nil if it does not respond.
  func progressOrdering(at slot: EndpointSlot) async -> ProgressOrdering? {
    let deadline = Deadline(after: .seconds(5))
    guard let connection = slot.openConnection,
      let headers = try? await tokens.current(within: deadline)
    else { return nil }

    do throws(CallStatus) {
      let response = try await connection.unary(
        Method.status, headers: headers, message: [], deadline: deadline.forTransport)
      let status = try? Etcdserverpb_StatusResponse(serializedBytes: response)
      return ProgressOrdering(serverVersion: status?.version ?? "")
    } catch {
      // The releases without the guarantee report their status to every user.
      return error.code == .permissionDenied ? .afterEvents : nil
    }
  }
}
