import Foundation
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonKubernetesAPI

@Suite("A member that lags")
struct LaggingMemberTests {
  private static let access = "rbac.authorization.k8s.io"

  @Test("authorizes a read by the roles at its read revision, not by those it had on arrival")
  func revokedBinding() async throws {
    let cluster = try await LaggingCluster()
    let leader = try await TestServer(member: cluster.leader)
    let follower = try await TestServer(member: cluster.follower)
    let roles = "/apis/\(Self.access)/v1/namespaces/shop"
    for (path, object) in [
      ("/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#),
      (
        roles + "/roles",
        #"{"metadata":{"name":"r"},"rules":[{"apiGroups":[""],"resources":["configmaps"],"verbs":["get","list"]}]}"#
      ),
    ] { #expect(try await leader.sendRequest("POST", path, object).status == 201) }
    try await leader.create("sign", data: "old")
    let binding =
      #"{"metadata":{"name":"ann"},"roleRef":{"apiGroup":"\#(Self.access)","kind":"Role","name":"r"},"#
      + #""subjects":[{"apiGroup":"\#(Self.access)","kind":"User","name":"ann"}]}"#
    for name in ["", "/sign"] {
      let path = "/api/v1/namespaces/shop/configmaps" + name
      #expect(try await leader.sendRequest("POST", roles + "/rolebindings", binding).status == 201)
      // A follower grants a permission only when it has applied the binding.
      try await waitUntil("the grant") {
        try await follower.sendRequest("GET", path, as: "ann").status == 200
      }

      cluster.hold(true)
      #expect(try await leader.sendRequest("DELETE", roles + "/rolebindings/ann").status == 200)
      try await leader.create("secret\(name.count)", data: "hidden")
      async let read = follower.sendRequest("GET", path, as: "ann")
      try await cluster.waitForRequestOfFollower()
      cluster.hold(false)
      let reply = try await read
      #expect(reply.status == 403 && !reply.text.contains("hidden"), "\(reply.text)")
    }
    await follower.stop()
    await leader.stop()
    cluster.stop()
  }

  @Test("gives a kubelet access for a pod that another member has just bound to its node")
  func boundPod() async throws {
    let cluster = try await LaggingCluster()
    let leader = try await TestServer(member: cluster.leader)
    let follower = try await TestServer(member: cluster.follower)
    try await NodeTests.prepare(leader)
    #expect(try await follower.sendRequest("GET", NodeTests.secret, as: "n1").status == 403)

    cluster.hold(true)
    try await NodeTests.bind("one", on: leader)
    async let secret = follower.sendRequest("GET", NodeTests.secret, as: "n1")
    try await cluster.waitForRequestOfFollower()
    cluster.hold(false)
    #expect(try await secret.status == 200)
    await follower.stop()
    await leader.stop()
    cluster.stop()
  }

  @Test("rejects a certificate that was revoked before the response, although not on arrival")
  func revokedCertificate() async throws {
    let cluster = try await LaggingCluster()
    let leader = try await TestServer(member: cluster.leader)
    let follower = try await TestServer(
      member: cluster.follower,
      certificate: ClientCertificateTests.certificate(
        of: "ann", in: ["system:masters"], seconds: 3_600))
    let space = try await leader.sendRequest(
      "POST", "/api/v1/namespaces", #"{"metadata":{"name":"shop"}}"#)
    #expect(space.status == 201)
    let path = "/api/v1/namespaces/shop/configmaps"
    #expect(try await follower.sendRequest("GET", path, isAnonymous: true).status == 200)

    cluster.hold(true)
    var revocations = StoredRevocations()
    let hasRoom = revocations.revoke("ann", at: Int64(Date().timeIntervalSince1970))
    #expect(hasRoom)
    try await leader.put(
      String(decoding: StoredRevocations.key, as: UTF8.self),
      String(decoding: revocations.encoded, as: UTF8.self))
    try await leader.create("secret", data: "hidden")
    async let list = follower.sendRequest("GET", path, isAnonymous: true)
    try await cluster.waitForRequestOfFollower()
    cluster.hold(false)
    let reply = try await list
    #expect(reply.status == 401 && !reply.text.contains("hidden"), "\(reply.text)")
    await follower.stop()
    await leader.stop()
    cluster.stop()
  }
}
