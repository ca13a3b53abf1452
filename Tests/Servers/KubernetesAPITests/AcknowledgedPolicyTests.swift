import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesCaches

@Suite("A policy that was acknowledged")
struct AcknowledgedPolicyTests {
  private static let group = "/apis/admissionregistration.k8s.io/v1/"

  @Test("applies to writes through a member that had not seen it when they arrived")
  func laggingMember() async throws {
    let cluster = try await LaggingCluster()
    let leader = try await TestServer(member: cluster.leader)
    let follower = try await TestServer(member: cluster.follower)
    let path = "/api/v1/namespaces/shop/configmaps"
    let map = #"{"metadata":{"generateName":"m"}}"#
    #expect(
      try await leader.sendRequest("POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
        .status
        == 201)
    #expect(try await follower.sendRequest("POST", path, map).status == 201)

    cluster.hold(true)
    let policy = """
      {"metadata": {"name": "none"}, "spec": {"matchConstraints": {"resourceRules": [
        {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"],
          "operations": ["CREATE"]}]}, "validations": [{"expression": "false"}]}}
      """
    let binding =
      #"{"metadata":{"name":"none"},"spec":{"policyName":"none","validationActions":["Deny"]}}"#
    for (kind, object) in [("policies", policy), ("policybindings", binding)] {
      let reply = try await leader.sendRequest(
        "POST", Self.group + "validatingadmission\(kind)", object)
      #expect(reply.status == 201, "\(reply.text)")
    }
    async let write = follower.sendRequest("POST", path, map)
    try await cluster.waitForRequestOfFollower()
    cluster.hold(false)
    let reply = try await write
    #expect(reply.status == 422 && reply.text.contains("'none'"), "\(reply.text)")
    await follower.stop()
    await leader.stop()
    cluster.stop()
  }

  @Test("applies at once, however long it takes to notify all watches")
  func watches() async throws {
    let server = try await TestServer()
    // Watches are notified after the response.
    let stream = server.member.watches.openStream {}
    for _ in 0..<50_000 { _ = stream.create(WatchRequest(KeyRange(Bytes("/hot".utf8)))) }
    let index = AdmissionPolicyCache(server.api.store)
    #expect(index.current != nil)
    let key = Bytes("/registry/validatingadmissionpolicies/p".utf8)
    var write = TransactionOperation()
    write.success = [
      .put(PutOperation(key: Bytes("/hot".utf8), value: [])),
      .put(PutOperation(key: key, value: Bytes("{}".utf8))),
    ]
    let deletion = StoreCommand.deleteRange(DeleteRangeOperation(KeyRange(key)))
    for change in [.transaction(write), deletion] {
      try await server.applyCommand(change)
      #expect(index.current == nil)
      _ = try index.refresh()
      #expect(index.current != nil)
    }
    stream.close()
    await server.stop()
  }

  @Test("applies to the next pod if it limits the resources of pods")
  func limits() async throws {
    let server = try await TestServer()
    func create(_ path: String, _ object: String) async throws -> Response {
      try await server.sendRequest("POST", "/api/v1/namespaces" + path, object)
    }
    func pod(_ name: String) async throws -> String {
      let container = #"{"name": "c", "image": "i"}"#
      let reply = try await create(
        "/shop/pods",
        #"{"metadata": {"name": "\#(name)"}, "spec": {"containers": [\#(container)]}}"#)
      #expect(reply.status == 201, "\(reply.text)")
      return reply.text
    }
    #expect(try await create("", #"{"metadata": {"name": "shop"}}"#).status == 201)
    _ = try await create("/shop/serviceaccounts", #"{"metadata": {"name": "default"}}"#)
    for name in ["a", "b"] { #expect(try await !pod(name).contains("123m")) }
    let limits = #"{"limits": [{"type": "Container", "default": {"cpu": "123m"}}]}"#
    let range = try await create(
      "/shop/limitranges", #"{"metadata": {"name": "l"}, "spec": \#(limits)}"#)
    #expect(range.status == 201, "\(range.text)")
    #expect(try await pod("c").contains("123m"))
    await server.stop()
  }
}
