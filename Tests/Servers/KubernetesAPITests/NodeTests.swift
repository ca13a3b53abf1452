import Foundation
import KeelsonAccess
import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import KeelsonProcessHarness
import Testing

@testable import KeelsonKubernetesAPI

@Suite("The access of kubelets", .serialized)
struct NodeTests {
  /// Returns the lines of a recording: a request, followed by its response. Requests of the administrator `+` have no
  /// response; they create the objects that the others access.
  private static func recording() throws -> [[Substring]] {
    let path = Programs.packageRoot + "/Tests/Servers/KubernetesAPITests/Golden/nodes.txt"
    let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
    return lines.indices.filter { !lines[$0].hasPrefix(" ") && !lines[$0].hasPrefix("#") }.map {
      $0 + 1 < lines.count && lines[$0 + 1].hasPrefix(" ")
        ? [lines[$0], lines[$0 + 1].dropFirst(2)] : [lines[$0]]
    }
  }

  /// Returns a body with the UIDs of the objects that it names filled in.
  private static func body(_ text: Substring, _ server: TestServer) async throws -> String {
    var body = String(text)
    while let match = body.firstMatch(of: /<uid ([^>]*)>/) {
      let object = try await server.text("GET", String(match.1))
      let uid = object.firstMatch(of: /"uid":"([^"]*)"/).map { String($0.1) } ?? ""
      body.replaceSubrange(match.range, with: uid)
    }
    return body
  }

  /// Returns a response in the recording's format: the message of an error, or the result of a review.
  private static func said(_ reply: Response) throws -> String {
    guard let object = try? JSONSerialization.jsonObject(with: reply.body) as? [String: Any] else {
      return "\(reply.status)"
    }
    if reply.status >= 400 {
      let message = (object["message"] as? String ?? "")
        .replacing(/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f-]{22}/, with: "<uid>")
      return "\(reply.status) \(object["reason"] ?? ""): \(message)"
    }
    let kind = object["kind"] as? String ?? ""
    guard kind.hasSuffix("AccessReview") || kind == "SelfSubjectRulesReview",
      var status = object["status"] as? [String: Any]
    else { return "\(reply.status)" }
    for rules in ["nonResourceRules", "resourceRules"] { status[rules] = nil }
    let text = try JSONSerialization.data(
      withJSONObject: status, options: [.sortedKeys, .withoutEscapingSlashes])
    return "\(reply.status) \(String(decoding: text, as: UTF8.self))"
  }

  /// The recording's names for patch types.
  private static let patches = [
    "PATCH": (type: "application/merge-patch+json", query: ""),
    "APPLY": (type: "application/apply-patch+yaml", query: "?fieldManager=k"),
  ]

  @Test("matches kube-apiserver 1.34.3 with Node authorization and NodeRestriction")
  func recorded() async throws {
    let server = try await TestServer()
    try await server.startControllers()
    for entry in try Self.recording() {
      let words = entry[0].split(separator: " ", maxSplits: 3)
      let isSetUp = words[0] == "+"
      let patch = Self.patches[String(words[1])]
      let reply = try await server.sendRequest(
        patch == nil ? String(words[1]) : "PATCH", words[2] + (patch?.query ?? ""),
        words.count > 3 ? try await Self.body(words[3], server) : "",
        as: isSetUp || words[0] == "admin" ? nil : String(words[0]),
        type: patch?.type ?? "application/json")
      if isSetUp {
        #expect(reply.status < 300 || reply.status == 409, "\(entry[0]): \(reply.text)")
      } else {
        let said = try Self.said(reply)
        #expect(said == entry[1], "\(entry[0])\n\(said)")
      }
    }
    await server.stop()
  }

  // MARK: Pod creation and deletion

  static let secret = "/api/v1/namespaces/shop/secrets/key"
  private static let pods = "/api/v1/namespaces/shop/pods"

  /// Creates a Secret, and the objects that pods need.
  static func prepare(_ server: TestServer) async throws {
    for (path, name) in [
      ("namespaces", "shop"), ("namespaces/shop/serviceaccounts", "default"),
      ("namespaces/shop/secrets", "key"),
    ] {
      let reply = try await server.sendRequest(
        "POST", "/api/v1/" + path, #"{"metadata":{"name":"\#(name)"}}"#)
      #expect(reply.status == 201, "\(reply.text)")
    }
  }

  /// Creates a pod that references the Secret, and binds it to the node n1 as a scheduler does.
  static func bind(_ name: String, on server: TestServer) async throws {
    let source = #"{"name":"a","image":"a","envFrom":[{"secretRef":{"name":"key"}}]}"#
    let pod = #"{"metadata":{"name":"\#(name)"},"spec":{"containers":[\#(source)]}}"#
    let binding = #"{"metadata":{"name":"\#(name)"},"target":{"kind":"Node","name":"n1"}}"#
    for (path, object) in [("", pod), ("/\(name)/binding", binding)] {
      let reply = try await server.sendRequest("POST", pods + path, object)
      #expect(reply.status == 201, "\(reply.text)")
    }
  }

  private static func remove(_ name: String, on server: TestServer) async throws {
    let path = "\(pods)/\(name)?gracePeriodSeconds=0"
    #expect(try await server.sendRequest("DELETE", path).status == 200)
  }

  @Test("follows the pods on their nodes at once, whichever client has written them")
  func binding() async throws {
    let server = try await TestServer()
    let other = try await TestServer(member: server.member)
    try await Self.prepare(server)
    func sendRequest(_ user: String, _ server: TestServer) async throws -> Int {
      try await server.sendRequest("GET", Self.secret, as: user).status
    }
    for _ in 0..<20 {
      #expect(try await sendRequest("n1", server) == 403)
      try await Self.bind("one", on: server)
      // The member's other API instance learns of the pod from the store.
      for each in [other, server] { #expect(try await sendRequest("n1", each) == 200) }
      #expect(try await sendRequest("n2", server) == 403)
      try await Self.remove("one", on: server)
    }
    await other.stop()
    await server.stop()
  }

  @Test("ends for a watch of an object that no pod references any more, before its next event")
  func watch() async throws {
    let server = try await TestServer()
    try await Self.prepare(server)
    try await Self.bind("one", on: server)
    let path =
      "/api/v1/namespaces/shop/secrets?watch=1&fieldSelector=metadata.name%3Dkey"
    let watch = try await server.watch(path, as: "n1")
    func change(_ value: String) async throws {
      _ = try await server.sendRequest(
        "PATCH", Self.secret, #"{"metadata":{"labels":{"l":"\#(value)"}}}"#,
        type: "application/merge-patch+json")
    }
    try await change("seen")
    try await watch.text(through: "seen")
    try await Self.remove("one", on: server)
    try await change("hidden")
    let told = try await watch.textToEnd()
    #expect(told.contains("seen") && !told.contains("hidden"), "\(told)")
    #expect(told.contains("no relationship found between node 'n1' and this object"), "\(told)")
    await server.stop()
  }

  @Test("excludes the etcd keys of objects, whatever roles say")
  func keys() async throws {
    let server = try await TestServer()
    try await Self.prepare(server)
    try await server.allowEverything(to: "Group", "system:nodes")
    #expect(server.keyAuthorizer.refresh(through: server.member.store.currentRevision))
    let key = KeyRange(Bytes("/registry/secrets/shop/key".utf8))
    for (user, isAllowed) in [("system:node:n1", false), ("somebody", true)] {
      let authority = server.keyAuthorizer.authority(over: ByteString(user), in: ["system:nodes"])
      #expect(authority.allows(.read, of: key) == isAllowed, "\(user)")
    }
    await server.stop()
  }
}
