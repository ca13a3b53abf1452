import KeelsonAPIMachinery
import KeelsonKubernetesCaches
import KeelsonMemory
import KeelsonRequests
import Foundation
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonTelemetry
import KeelsonTestSupport
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesMetrics
@testable import KeelsonKubernetesRuntime
@testable import KeelsonKubernetesWebhooks

@Suite("Objects that a webhook converts", .serialized)
struct ConversionTests {
  private static let old = "/apis/shop.example/v1/cups"
  private static let new = "/apis/shop.example/v2/cups"

  /// A server with cups that hold 0 ml, 1 ml and so on.
  private static func start(
    cups: Int, metrics: RequestMetrics = RequestMetrics()
  ) async throws -> (TestServer, CupWebhook) {
    let server = try await TestServer(metrics: metrics)
    let webhook = try CupWebhook()
    try await webhook.start(for: server)
    for number in 0..<cups { try await put(number, on: server) }
    return (server, webhook)
  }

  /// - Parameter note: an annotation: from 262,144 bytes on, each cup is converted and sent by itself.
  private static func put(
    _ number: Int, amount: Int? = nil, note: String = "", on server: TestServer
  ) async throws {
    try await server.put(
      "/registry/shop.example/cups/c\(number)",
      #"{"apiVersion":"shop.example/v2","kind":"Cup","metadata":{"annotations":{"note":"\#(note)"},"#
        + #""labels":{"n":"\#(number % 2)"},"name":"c\#(number)","uid":"u\#(number)"},"#
        + #""spec":{"amount":\#(amount ?? number)}}"#)
  }

  private static let longNote = String(repeating: "x", count: 300_000)

  private static func sizes(_ reply: String) -> [String] {
    reply.matches(of: /"size":"([^"]+)"/).map { String($0.1) }
  }

  @Test("are read in the requested version, singly and as lists")
  func reading() async throws {
    let (server, webhook) = try await Self.start(cups: 5)
    let cup = try await server.sendRequest("GET", Self.old + "/c3")
    #expect(cup.status == 200 && cup.text.contains(#""apiVersion":"shop.example/v1""#))
    #expect(Self.sizes(cup.text) == ["3 ml"] && !cup.text.contains("amount"))
    #expect(webhook.takeCounts() == [1])

    let all = (0..<5).map { "\($0) ml" }
    #expect(Self.sizes(try await server.text("GET", Self.old)) == all)
    #expect(webhook.takeCounts() == [4])
    var (parts, next): ([String], String) = ([], "")
    repeat {
      let reply = try await server.text("GET", Self.old + "?limit=2&continue=" + next)
      parts += Self.sizes(reply)
      next = reply.firstMatch(of: /"continue":"([^"]+)"/).map { String($0.1) } ?? ""
    } while !next.isEmpty
    #expect(parts == all)
    let odd = try await server.text("GET", Self.old + "?labelSelector=n%3D1")
    #expect(Self.sizes(odd) == ["1 ml", "3 ml"])
    #expect(webhook.takeCounts().isEmpty)

    // Reads in the storage version call no webhook.
    #expect(try await server.text("GET", Self.new).contains(#""spec":{"amount":4}"#))
    #expect(try await server.text("GET", Self.new + "/c3").contains(#""spec":{"amount":3}"#))
    #expect(webhook.takeCounts().isEmpty)
    await webhook.stop()
    await server.stop()
  }

  @Test("are converted again once they have expired, or if they do not fit into the cache")
  func cacheLimits() async throws {
    let (server, webhook) = try await Self.start(cups: 2)
    let context = server.api.context
    let kinds = try context.kinds.refresh().table
    let type = try #require(kinds.type(group: "shop.example", plural: "cups"))
    let conversion = try #require(RecordConversion(type, version: "v1", in: kinds))
    let records = try server.api.store.range(RangeOperation(.prefix(type.prefix()))).records
    for (cache, calls) in [
      (ConvertedRecordCache(), [2]), (ConvertedRecordCache(bytesMax: 1), [2, 2]),
      (ConvertedRecordCache(lifetime: .zero), [2, 2]),
    ] {
      let converter = RecordConverter(
        conversion: conversion, readers: context.readers, webhooks: context.reads.webhooks,
        cache: cache)
      for _ in 0..<2 {
        let converted: [Record] = try await withCheckedThrowingContinuation { continuation in
          converter.read(records) { continuation.resume(with: $0) }
        }
        #expect(converted.map(\.key) == records.map(\.key))
      }
      #expect(webhook.takeCounts() == calls)
    }
    await webhook.stop()
    await server.stop()
  }

  @Test("are watched in the requested version, with one conversion for many watches")
  func watches() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    let path =
      Self.old + "?watch=1&sendInitialEvents=true&allowWatchBookmarks=true"
      + "&resourceVersionMatch=NotOlderThan"
    var watches: [OpenWatch] = []
    for _ in 0..<8 { watches.append(try await server.watch(path)) }
    for watch in watches { try await watch.text(through: "BOOKMARK") }
    #expect(webhook.takeCounts() == [1])
    try await Self.put(0, amount: 7, on: server)
    try await server.delete(prefix: "/registry/shop.example/cups/")
    for watch in watches {
      let reply = try await watch.text(through: "DELETED")
      let events = reply.matches(of: /"type":"([A-Z]+)".*?"size":"([^"]+)"/)
      #expect(
        events.map { "\($0.1) \($0.2)" } == ["ADDED 0 ml", "MODIFIED 7 ml", "DELETED 7 ml"],
        "\(reply)")
    }
    // The deleted object was converted when it changed, even for a watch that gets both events together.
    #expect(webhook.takeCounts() == [1])
    await webhook.stop()
    await server.stop()
  }

  @Test("are written in the request's version, and stored in one version")
  func writing() async throws {
    let (server, webhook) = try await Self.start(cups: 0)
    let created = try await server.sendRequest(
      "POST", Self.old, #"{"metadata":{"name":"c"},"spec":{"size":"3 ml"}}"#)
    #expect(created.status == 201 && Self.sizes(created.text) == ["3 ml"], "\(created.text)")
    func stored() -> String {
      let value = server.value(Bytes("/registry/shop.example/cups/c".utf8)) ?? []
      return String(decoding: value, as: UTF8.self)
    }
    #expect(stored().contains(#""apiVersion":"shop.example/v2","kind":"Cup""#))
    #expect(stored().contains(#""spec":{"amount":3}"#))
    let patched = try await server.sendRequest(
      "PATCH", Self.old + "/c", #"{"spec":{"size":"5 ml"}}"#,
      headers: "Content-Type: application/merge-patch+json\r\n")
    #expect(patched.status == 200 && Self.sizes(patched.text) == ["5 ml"], "\(patched.text)")
    #expect(stored().contains(#""spec":{"amount":5}"#))
    let deleted = try await server.sendRequest("DELETE", Self.old)
    #expect(deleted.status == 200 && Self.sizes(deleted.text) == ["5 ml"], "\(deleted.text)")
    #expect(stored().isEmpty)
    await webhook.stop()
    await server.stop()
  }

  @Test("are refused if they cannot be converted, and served as they are stored")
  func failures() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    let title = "conversion webhook for shop.example/v2, Kind=Cup failed: "
    for (mood, message) in [
      (CupWebhook.Mood.refusing, "no cups"),
      (.confused, "couldn't get version/kind; json parse error: "),
    ] {
      webhook.become(mood)
      for path in [Self.old + "/c0", Self.old, Self.old + "?limit=1"] {
        let reply = try await server.sendRequest("GET", path)
        #expect(reply.status == 500 && reply.text.contains(title + message), "\(reply.text)")
      }
      #expect(try await server.sendRequest("GET", Self.new + "/c0").status == 200)
    }
    let created = try await server.sendRequest(
      "POST", Self.old, #"{"metadata":{"name":"c"},"spec":{"size":"3 ml"}}"#)
    #expect(created.status == 500 && !server.has("/registry/shop.example/cups/c"))

    let revision = server.member.store.currentRevision
    let watch = try await server.watch(Self.old + "?watch=1&resourceVersion=\(revision)")
    try await Self.put(0, amount: 7, on: server)
    let told = try await watch.textToEnd()
    #expect(told.hasPrefix(#"{"type":"ERROR""#) && told.contains(title), "\(told)")
    await webhook.stop()
    await server.stop()
  }

  @Test("are an error if a webhook fails late, and never a partial list")
  func lateFailures() async throws {
    let (server, webhook) = try await Self.start(cups: 0)
    for number in 0..<5 { try await Self.put(number, note: Self.longNote, on: server) }
    webhook.become(.tiring(4))
    let list = try await server.sendRequest("GET", Self.old)
    #expect(list.status == 500 && list.text.contains("no cups"), "\(list.head)")
    // The first four cups are cached now.
    let told = try await server.text(
      "GET",
      Self.old + "?watch=1&timeoutSeconds=30&sendInitialEvents=true&allowWatchBookmarks=true"
        + "&resourceVersionMatch=NotOlderThan")
    let kinds = told.split(separator: "\n").map { $0.prefix(14) }
    #expect(kinds == Array(repeating: #"{"type":"ADDED"#, count: 4) + [#"{"type":"ERROR"#])
    webhook.become(.working)
    #expect(Self.sizes(try await server.text("GET", Self.old)) == (0..<5).map { "\($0) ml" })
    await webhook.stop()
    await server.stop()
  }

  @Test("are an error only for watches of the object that cannot be converted")
  func bystanders() async throws {
    let (server, webhook) = try await Self.start(cups: 2)
    let watch = Self.old + "?watch=1&resourceVersion=\(server.member.store.currentRevision)"
    for number in 0..<2 { try await Self.put(number, amount: 7, on: server) }
    _ = webhook.takeCounts()
    webhook.become(.waiting)
    let all = try await server.watch(watch)
    try await waitUntil("a call of the webhook") { webhook.hasWaiting }
    #expect(webhook.takeCounts() == [2])
    // This watch waits for a cup that is converted together with the other one.
    let one = try await server.watch(watch + "&fieldSelector=metadata.name%3Dc1")
    // Nothing shows that it has joined the conversion. If it joins later, the result is the same.
    try await Task.sleep(for: .milliseconds(200))
    webhook.become(.picky)
    #expect(try await all.textToEnd().contains("no cups"))
    let told = try await one.text(through: "7 ml")
    #expect(Self.sizes(told) == ["7 ml"] && !told.contains("ERROR"), "\(told)")
    await webhook.stop()
    await server.stop()
  }

  @Test("are not converted for a client that has disconnected")
  func abandonment() async throws {
    let (server, webhook) = try await Self.start(cups: 0)
    for number in 0..<10 { try await Self.put(number, note: Self.longNote, on: server) }
    for method in ["GET", "DELETE"] {
      webhook.become(.waiting)
      let client = try server.begin(method, Self.old)
      try await waitUntil("a call of the webhook") { webhook.hasWaiting }
      try client.close()
      try await server.waitForConnections(0)
      webhook.become(.working)
      // A server that went on would call the webhook again during this time.
      try await Task.sleep(for: .milliseconds(500))
      #expect(webhook.takeCounts() == [1], "\(method)")
    }
    await webhook.stop()
    await server.stop()
  }

  @Test("are sent according to the current CRD, even if another watch got them under an older one")
  func definitions() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    func watch(since revision: Revision) async throws -> OpenWatch {
      try await server.watch(Self.old + "?watch=1&resourceVersion=\(revision)")
    }
    let first = server.member.store.currentRevision
    try await Self.put(0, amount: 7, on: server)
    #expect(Self.sizes(try await watch(since: first).text(through: "7 ml")) == ["7 ml"])
    let second = server.member.store.currentRevision
    let open = try await watch(since: second)
    let changed = try await server.sendRequest(
      "PATCH", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/cups.shop.example",
      #"{"spec":{"conversion":{"strategy":"None","webhook":null}}}"#,
      headers: "Content-Type: application/merge-patch+json\r\n")
    #expect(changed.status == 200, "\(changed.text)")
    try await Self.put(0, amount: 8, on: server)
    // The watch ends, and its client resumes.
    #expect(try await open.textToEnd() == "")
    // Without the webhook, nothing sets `size`.
    let last = #""resourceVersion":"\#(server.member.store.currentRevision)""#
    let events = try await watch(since: first).text(through: last)
    #expect(events.ranges(of: "MODIFIED").count == 2 && Self.sizes(events) == [], "\(events)")
    await webhook.stop()
    await server.stop()
  }

  @Test("are counted in kube-apiserver's metrics by their result")
  func metrics() async throws {
    let metrics = RequestMetrics()
    let (server, webhook) = try await Self.start(cups: 1, metrics: metrics)
    for (mood, status) in [
      (CupWebhook.Mood.working, 200), (.working, 200), (.refusing, 500), (.confused, 500),
    ] {
      try await Self.put(0, on: server)
      webhook.become(mood)
      #expect(try await server.sendRequest("GET", Self.old + "/c0").status == status)
    }
    await webhook.stop()
    await server.stop()
    let registry = MetricRegistry()
    metrics.register(in: registry)
    let text = registry.exposition()
    for (failure, count) in [("", 2), ("call", 1), ("malformed_response", 1)] {
      let type = failure.isEmpty ? "" : "conversion_webhook_\(failure)_failure"
      let labels =
        "failure_type=\"\(type)\",result=\"\(failure.isEmpty ? "success" : "failure")\""
      #expect(
        text.contains("apiserver_conversion_webhook_request_total{\(labels)} \(count)\n"), "\(text)"
      )
      let durations = "apiserver_conversion_webhook_duration_seconds"
      #expect(text.contains("\(durations)_bucket{\(labels),le=\"60\"} \(count)\n"))
      #expect(text.contains("\(durations)_count{\(labels)} \(count)\n"))
    }
  }

  @Test("of reads cannot take the memory with which writes call a webhook")
  func bounds() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    let hog = server.member.memory.hold(2 * server.member.memory.capacity, for: .response)
    #expect(try await server.sendRequest("GET", Self.old + "/c0").status == 429)
    let created = try await server.sendRequest(
      "POST", Self.old, #"{"metadata":{"name":"c"},"spec":{"size":"3 ml"}}"#)
    #expect(created.status == 201, "\(created.text)")
    withExtendedLifetime(hog) {}
    await webhook.stop()
    await server.stop()
  }

  @Test("do not delay the end of a watch while a webhook is slow")
  func end() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    let revision = server.member.store.currentRevision
    webhook.become(.waiting)
    try await Self.put(0, amount: 7, on: server)
    let watch = try await server.watch(Self.old + "?watch=1&resourceVersion=\(revision)")
    try await waitUntil("a call of the webhook") { webhook.hasWaiting }
    server.api.endWatches()
    let told = try await watch.textToEnd()
    #expect(told.isEmpty && webhook.hasWaiting)
    webhook.become(.working)
    await webhook.stop()
    await server.stop()
  }

  @Test("block no other request while a webhook is slow")
  func patience() async throws {
    let (server, webhook) = try await Self.start(cups: 1)
    webhook.become(.waiting)
    async let cups = withThrowingTaskGroup(of: Int.self) { group in
      // More requests than there are reader threads.
      for path in ["", "/c0", "", "/c0", "", "/c0"] {
        group.addTask { try await server.sendRequest("GET", Self.old + path).status }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    try await waitUntil("a call of the webhook") { webhook.hasWaiting }
    #expect(try await server.sendRequest("GET", Self.new).status == 200)
    #expect(try await server.sendRequest("GET", "/api/v1/configmaps").status == 200)
    #expect(webhook.hasWaiting)
    webhook.become(.working)
    #expect(try await cups == Array(repeating: 200, count: 6))
    await webhook.stop()
    await server.stop()
  }
}
