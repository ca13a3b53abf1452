internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import SwiftProtobuf

/// Formats results as one line of JSON with etcdctl's field names. Keys and values are base64.
enum JSONPrinter {
  static func text(_ result: CommandResult) throws -> String {
    switch result {
    case .transaction(let transaction): return try text(transaction)
    case .watch(let watch): return try text(watch)
    case .leaseGrant(let grant):
      var json = object(grant.header)
      json.number("ID", grant.id, always: true)
      json.number("TTL", grant.ttl, always: true)
      json.string("Error", grant.error, always: true)
      return json.text
    case .leaseRenewal(let renewal):
      var json = object(renewal.header)
      json.number("ID", renewal.id, always: true)
      json.number("TTL", renewal.ttl, always: true)
      return json.text
    case .leaseTimeToLive(let result, withKeys: _): return text(result)
    case .leases(let leases):
      var json = object(leases.header)
      json.raw("leases", list(leases.leases.map { "{\"id\":\($0.id)}" }))
      return json.text
    case .statuses(let statuses):
      return list(try statuses.map { try paired($0.endpoint, "Status", $0.content) })
    case .healths(let healths): return list(healths.map(health))
    case .hashes(let hashes):
      return list(try hashes.map { try paired($0.endpoint, "HashKV", $0.content) })
    case .snapshot(let snapshot):
      var json = JSONObject()
      json.number("hash", snapshot.hash, always: true)
      json.number("revision", snapshot.revision, always: true)
      json.number("totalKey", snapshot.totalKeys, always: true)
      json.number("totalSize", snapshot.totalBytes, always: true)
      json.string("version", snapshot.version, always: true)
      return json.text
    case .fileHash(let hash):
      var json = JSONObject()
      json.number("hash", hash.hash, always: true)
      json.number("hashRevision", hash.revision, always: true)
      json.number("compactRevision", hash.compactRevision, always: true)
      return json.text
    default:
      guard let message = ProtobufPrinter.message(result) else {
        fatalError("the result is no message")
      }
      return try json(message)
    }
  }

  static func list(_ values: [String]) -> String {
    "[" + values.joined(separator: ",") + "]"
  }

  private static func paired(_ endpoint: String, _ name: String, _ content: some Message) throws
    -> String
  {
    var json = JSONObject()
    json.string("Endpoint", endpoint, always: true)
    json.raw(name, try Self.json(content))
    return json.text
  }

  private static func health(_ health: CommandResult.Of<CommandResult.Health>) -> String {
    var json = JSONObject()
    json.string("endpoint", health.endpoint, always: true)
    json.flag("health", health.content.error == nil, always: true)
    json.string("took", GoSyntax.text(health.content.took), always: true)
    json.string("error", health.content.error ?? "")
    return json.text
  }
}
