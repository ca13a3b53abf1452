internal import EtcdProtocol
internal import KeelsonClient

/// Formats results as one line of JSON with etcdctl's field names. Keys and values are base64.
enum JSONPrinter {
  static func text(_ result: CommandResult) -> String {
    switch result {
    case .put(let put): return object(put).text
    case .range(let range, _): return object(range).text
    case .delete(let delete): return object(delete).text
    case .transaction(let transaction): return object(transaction).text
    case .watch(let watch): return object(watch).text
    case .leaseGrant(let grant):
      var json = object(grant.header)
      json.number("ID", grant.id, always: true)
      json.number("TTL", grant.ttl, always: true)
      json.string("Error", grant.error, always: true)
      return json.text
    case .leaseRevoke(let revoke, lease: _):
      var json = JSONObject()
      json.raw("header", object(revoke.header).text)
      return json.text
    case .leaseRenewal(let renewal):
      var json = object(renewal.header)
      json.number("ID", renewal.id, always: true)
      json.number("TTL", renewal.ttl, always: true)
      return json.text
    case .leaseTimeToLive(let result, withKeys: _): return object(result).text
    case .leases(let leases):
      var json = object(leases.header)
      json.raw(
        "leases", "[" + leases.leases.map { "{\"id\":\($0.id)}" }.joined(separator: ",") + "]")
      return json.text
    case .members(let members), .memberChange(let members, member: _, done: _):
      return object(members).text
    case .memberAdd(let result, name: _):
      var json = JSONObject()
      json.raw("header", object(result.header).text)
      json.raw("member", object(result.member).text)
      json.list("members", result.members.map { object($0).text })
      return json.text
    case .movedLeader(let result, from: _, to: _):
      var json = JSONObject()
      json.raw("header", object(result.header).text)
      return json.text
    case .downgrade(let result, _):
      var json = JSONObject()
      json.raw("header", object(result.header).text)
      json.string("version", result.version)
      return json.text
    case .alarms(let alarms):
      var json = JSONObject()
      json.raw("header", object(alarms.header).text)
      json.list(
        "alarms",
        alarms.alarms.map { alarm in
          var one = JSONObject()
          one.number("memberID", alarm.memberID)
          one.number("alarm", alarm.alarm.rawValue)
          return one.text
        })
      return json.text
    case .authChange, .authStatus, .user, .users, .role, .roles: return authText(result)
    case .statuses, .healths, .hashes, .snapshot, .fileHash: return report(result)
    }
  }

  /// Formats the status, health or hash of endpoints or snapshot files.
  private static func report(_ result: CommandResult) -> String {
    switch result {
    case .statuses(let statuses):
      return list(statuses.map { paired($0.endpoint, "Status", object($0.content)) })
    case .healths(let healths): return list(healths.map(health))
    case .hashes(let hashes):
      return list(hashes.map { paired($0.endpoint, "HashKV", object($0.content)) })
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
    default: fatalError("the result is not a report")
    }
  }

  private static func list(_ values: [String]) -> String {
    "[" + values.joined(separator: ",") + "]"
  }

  private static func paired(_ endpoint: String, _ name: String, _ content: JSONObject) -> String {
    var json = JSONObject()
    json.string("Endpoint", endpoint, always: true)
    json.raw(name, content.text)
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
