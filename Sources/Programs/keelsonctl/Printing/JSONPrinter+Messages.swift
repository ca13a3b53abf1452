internal import FoundationEssentials
internal import KeelsonEtcdProtocol
internal import SwiftProtobuf

/// The messages of the API as JSON.
extension JSONPrinter {
  /// Formats a message as Go's encoding/json does: with the names of the .proto file, with numbers for
  /// enumerations, and without fields that are zero.
  static func json(_ message: some Message) throws -> String {
    var options = JSONEncodingOptions()
    options.preserveProtoFieldNames = true
    options.alwaysPrintEnumsAsInts = true
    options.alwaysPrintInt64sAsNumbers = true
    return JSONObject.escapingMarkup(in: try message.jsonString(options: options))
  }

  /// Starts an object with the header's fields, which etcdctl does not nest in responses about leases.
  static func object(_ header: Etcdserverpb_ResponseHeader) -> JSONObject {
    var json = JSONObject()
    json.number("cluster_id", header.clusterID)
    json.number("member_id", header.memberID)
    json.number("revision", header.revision)
    json.number("raft_term", header.raftTerm)
    return json
  }

  /// Go wraps each response of a transaction in an object of its own.
  static func text(_ transaction: Etcdserverpb_TxnResponse) throws -> String {
    let responses = try transaction.responses.map { response in
      guard case .responseTxn(let inner) = response.response else { return try json(response) }
      return "{\"response_txn\":\(try text(inner))}"
    }
    var object = JSONObject()
    if transaction.hasHeader { object.raw("header", try json(transaction.header)) }
    object.flag("succeeded", transaction.succeeded)
    object.list("responses", responses.map { "{\"Response\":\($0)}" })
    return object.text
  }

  static func text(_ watch: Etcdserverpb_WatchResponse) throws -> String {
    var object = JSONObject()
    object.raw("Header", try json(watch.header))
    object.raw("Events", list(try watch.events.map(json)))
    object.number("CompactRevision", watch.compactRevision, always: true)
    object.flag("Canceled", watch.canceled, always: true)
    object.flag("Created", watch.created, always: true)
    return object.text
  }

  static func text(_ result: Etcdserverpb_LeaseTimeToLiveResponse) -> String {
    var json = object(result.header)
    json.number("id", result.id, always: true)
    json.number("ttl", result.ttl, always: true)
    json.number("granted-ttl", result.grantedTtl, always: true)
    let keys = result.keys.map { "\"" + $0.base64EncodedString() + "\"" }
    json.raw("keys", keys.isEmpty ? "null" : list(keys))
    return json.text
  }

  /// Formats a member list with hexadecimal IDs, and the field names that etcdctl uses for `--hex`.
  static func hexadecimal(_ members: Etcdserverpb_MemberListResponse) -> String {
    func number(_ value: UInt64) -> String { "\"" + String(value, radix: 16) + "\"" }
    func list(_ values: [String]) -> String {
      values.isEmpty
        ? "null" : "[" + values.map(JSONObject.quoted).joined(separator: ",") + "]"
    }
    var header = JSONObject()
    header.raw("cluster_id", number(members.header.clusterID))
    header.raw("member_id", number(members.header.memberID))
    header.number("raft_term", members.header.raftTerm, always: true)
    var json = JSONObject()
    json.raw("header", header.text)
    json.list(
      "members",
      members.members.map { member in
        var one = JSONObject()
        one.raw("ID", number(member.id))
        one.string("name", member.name, always: true)
        one.raw("peerURLs", list(member.peerUrls))
        one.raw("clientURLS", list(member.clientUrls))
        return one.text
      })
    return json.text
  }
}
