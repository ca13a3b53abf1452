import Foundation
import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import NIOHTTP1
import NIOSSL

import KeelsonDocuments

/// Sends recorded requests to a member, and compares its responses.
struct SessionReplay {
  private let member: ReplayedMember
  private var comparison = ResponseComparison()
  /// The revision up to which the other clients' writes have been replayed.
  private var done: Int64 = 0
  /// Whether the store has been compacted.
  private var hasForgotten = false
  /// The member's current ETag of each document, by path.
  private var tags: [String: String] = [:]

  init(_ member: ReplayedMember) { self.member = member }

  /// Replays exchanges in order, each on the state that earlier exchanges and other clients left.
  /// - Parameter note: receives each exchange with its differences.
  mutating func replay(
    _ exchanges: [RecordedExchange], unseen: [Int64: [Value]],
    note: (RecordedExchange, [ResponseDifference]) -> Void
  ) async throws {
    let first = try await member.store.revision()
    let plan = try ReplayPlan(exchanges, after: first, unseen: unseen, port: Self.usualPort)
    var names: [String: String] = [:]
    if let address = exchanges.lazy.compactMap(\.serverAddress).first {
      names["127.0.0.1:\(member.port)"] = address
      names["\(Self.usualPort)"] = String(address.split(separator: ":").last ?? "")
    }
    comparison = ResponseComparison(names: names, firstRevision: first)
    for (place, exchange) in exchanges.enumerated() {
      let revision = try await advance(to: plan.starts[place], plan)
      var differences: [ResponseDifference] = []
      // A new member has written more by itself than the recorded server had at first.
      if revision != max(plan.starts[place], first) {
        differences.append(
          .init(path: "revision", recorded: "\(plan.starts[place])", found: "\(revision)"))
      }
      if exchange.findsHistoryGone, !hasForgotten {
        try await member.store.compact(before: revision)
        hasForgotten = true
      }
      do {
        differences += try await self.differences(exchange, plan)
      } catch {
        differences.append(.init(path: "answer", recorded: "\(exchange.status)", found: "\(error)"))
      }
      note(exchange, differences)
      if exchange.method == "POST", exchange.path.hasSuffix("/customresourcedefinitions") {
        try await member.waitForAPIServices()
      }
      if exchange.method == "DELETE", exchange.path == ByteString(Self.ownService) {
        try await waitForOwnService(String(exchange.user))
      }
    }
  }

  private static let ownService = "/api/v1/namespaces/default/services/kubernetes"

  /// The member re-creates this service at once. Waits for that before the next request, or its revision would be
  /// unpredictable.
  private func waitForOwnService(_ user: String) async throws {
    try await waitUntil("the service to be created again") {
      let call = try await member.call("GET", Self.ownService, headers: [:], body: [], as: user)
      return try await call.wait(seconds: 30).status == 200
    }
  }

  /// Replays the other clients' writes up to a revision.
  private mutating func advance(to wanted: Int64, _ plan: ReplayPlan) async throws -> Int64 {
    var revision = try await member.store.revision()
    done = max(done, plan.firstRevision)
    while done < wanted {
      done += 1
      let changes = (plan.changes[done] ?? []).map { change in
        ReplayPlan.Change(key: change.key, value: change.value.map(comparison.replaced))
      }
      while revision < done - 1 { revision = try await member.store.write([]) }
      if revision < done || !changes.isEmpty { revision = try await member.store.write(changes) }
    }
    return revision
  }

  /// The port that a member listening only on loopback writes into the service `kubernetes`.
  private static let usualPort = 6443

  // MARK: Requests

  private func call(_ exchange: RecordedExchange) async throws -> HTTPConnection {
    var headers = HTTPHeaders()
    for (name, value) in exchange.headers.sorted(by: { $0.key < $1.key })
    where name != "If-None-Match" {
      headers.add(name: String(name), value: String(value))
    }
    // The recording does not show every form of a conditional request.
    if exchange.status == 304, let tag = tags[String(exchange.path)] {
      headers.add(name: "If-None-Match", value: tag)
    }
    if exchange.title.hasPrefix("kubectl") {
      headers.add(name: "User-Agent", value: "kubectl/v1.36.3 (linux/amd64) kubernetes/1234567")
    }
    return try await member.call(
      String(exchange.method),
      String(decoding: comparison.replaced(Bytes(exchange.target.utf8)), as: UTF8.self),
      headers: headers, body: comparison.replaced(exchange.sent),
      as: String(exchange.user))
  }

  // MARK: Responses

  private mutating func differences(
    _ exchange: RecordedExchange, _ plan: ReplayPlan
  ) async throws -> [ResponseDifference] {
    let call = try await call(exchange)
    let response =
      exchange.isWatch
      ? try await watched(exchange, call, plan) : try await call.wait(seconds: 30)
    if let tag = response.headers.first(name: "ETag") { tags[String(exchange.path)] = tag }
    var differences: [ResponseDifference] = []
    if response.status != exchange.status {
      let found = "\(response.status) " + String(decoding: response.body.prefix(300), as: UTF8.self)
      differences.append(.init(path: "status", recorded: "\(exchange.status)", found: found))
      return differences
    }
    for name in ["Content-Type", "Warning", "Retry-After", "Content-Encoding"]
    where exchange.line["answerHeaders"] != nil {
      let header = exchange.line["answerHeaders"]?[ByteString(name)]
      let wanted = header?.elements?.compactMap(\.text) ?? [header?.text].compactMap(\.self)
      if wanted.map(String.init) != response.headers[name] {
        differences.append(
          .init(
            path: name, recorded: String(wanted.joined(separator: ", ")),
            found: response.headers[name].joined(separator: ", ")))
      }
    }
    return differences + body(exchange, response.body)
  }

  private mutating func body(_ exchange: RecordedExchange, _ found: Bytes) -> [ResponseDifference] {
    if let text = exchange.line["text"]?.text {
      return comparison.differences(
        .scalar(.string(text)), .scalar(.string(ByteString(decoding: found))), at: "text"
      )
    }
    guard let wanted = exchange.comparedResponse else {
      return exchange.line["base64"] == nil ? [] : [.init(path: "body", recorded: "no object")]
    }
    guard let ours = exchange.compared(comparison.restored(found)) else {
      return [.init(path: "body", found: String(decoding: found.prefix(300), as: UTF8.self))]
    }
    return comparison.differences(wanted, ours)
  }

  /// Makes the changes that a watch should report, and waits until it has reported them.
  private mutating func watched(
    _ exchange: RecordedExchange, _ call: HTTPConnection, _ plan: ReplayPlan
  ) async throws -> HTTPConnection.Response {
    _ = try await call.wait(seconds: 30) { $0.status != 0 }
    let events = exchange.line["events"]?.elements ?? []
    for (place, event) in events.enumerated() {
      if let revision = event.value["object"]?.revision {
        _ = try await advance(to: revision, plan)
      }
      let count = RecordedExchange.withoutLaterBookmarks(Array(events[...place])).elements?.count
      _ = try await call.wait(seconds: 30) { response in
        exchange.compared(response.body)?.elements?.count ?? 0 >= count ?? 0
      }
    }
    let seconds = Double(exchange.parameter("timeoutSeconds") ?? "") ?? 60
    return try await call.wait(seconds: seconds > 10 ? 0.1 : seconds + 30)
  }
}
