import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonRequests

@Suite("Paths")
struct RequestPathTests {
  static let table: ResourceTable = {
    var table = ResourceTable.kubernetes
    table.define(Samples.definition)
    return table
  }()

  private static func path(_ path: ByteString) throws -> RequestPath {
    try RequestPath(path, in: table)
  }

  private static func objects(_ path: ByteString) throws -> ObjectPath {
    guard case .objects(let objects) = try Self.path(path) else {
      throw APIError.badRequest("\(path) is not about objects")
    }
    return objects
  }

  @Test(
    "name a resource, a namespace, an object and a subresource",
    arguments: [
      ("/api/v1/pods", "pods", nil, nil, nil),
      ("/api/v1/namespaces/a/pods", "pods", "a", nil, nil),
      ("/api/v1/namespaces/a/pods/", "pods", "a", nil, nil),
      ("/api/v1/namespaces/a/pods/p", "pods", "a", "p", nil),
      ("/api/v1/namespaces/a/pods/p/status", "pods/status", "a", "p", "status"),
      ("/api/v1/namespaces/a", "namespaces", nil, "a", nil),
      ("/api/v1/namespaces/a/status", "namespaces/status", nil, "a", "status"),
      ("/apis/apps/v1/namespaces/a/deployments/d/scale", "deployments/scale", "a", "d", "scale"),
      (
        "/apis/rbac.authorization.k8s.io/v1/clusterroles/system%3Anode", "clusterroles", nil,
        "system:node", nil
      ),
      ("/apis/shop.example/v1/namespaces/a/gadgets/g", "gadgets", "a", "g", nil),
      ("/apis/authorization.k8s.io/v1/subjectaccessreviews", "subjectaccessreviews", nil, nil, nil),
    ] as [(ByteString, ByteString, ByteString?, ByteString?, ByteString?)])
  func names(
    path: ByteString, resource: ByteString, namespace: ByteString?, name: ByteString?,
    part: ByteString?
  ) throws {
    let objects = try Self.objects(path)
    #expect(objects.resource.name == resource)
    #expect(objects.namespace == namespace)
    #expect(objects.name == name)
    #expect(objects.subresource == part)
    #expect(!objects.isWatch)
  }

  @Test("may request a watch by themselves")
  func watches() throws {
    let one = try Self.objects("/api/v1/watch/namespaces/a/pods/p")
    #expect(one.isWatch && one.namespace == "a" && one.name == "p")
    #expect(try one.verb(method: "GET") == .watch)
    #expect(try Self.objects("/api/v1/watch/pods").isWatch)
    #expect(throws: APIError.unknownResource) {
      try Self.path("/apis/authorization.k8s.io/v1/watch/subjectaccessreviews")
    }
  }

  @Test("may name discovery and other documents")
  func documents() throws {
    #expect(try Self.path("/") == .document(.paths))
    #expect(try Self.path("/api/") == .document(.coreVersions))
    #expect(try Self.path("/apis/apps") == .document(.group("apps")))
    #expect(
      try Self.path("/apis/apps/v1") == .document(.resources(group: "apps", version: "v1")))
    #expect(try Self.path("/openapi/v3/apis/apps/v1") == .document(.openAPIv3("apis/apps/v1")))
    #expect(try Self.path("/version") == .document(.version))
    for other in ["/healthz", "/apis/none.example/v1/things", "/apis/shop.example/v2/gadgets"] {
      #expect(try Self.path(other) == .other, "\(other)")
    }
  }

  @Test(
    "that attempt traversal are rejected",
    arguments: [
      "/api/v1/namespaces/a/secrets/..%2f..%2fb%2fsecrets%2fs", "/api/v1/namespaces/a/secrets/..",
      "/api/v1/namespaces/../secrets/s", "/api/v1/namespaces/a%2Fb/secrets", "//api/v1/secrets",
      "/api//v1/secrets", "/api/v1/namespaces//secrets/s", "/api/v1/namespaces/a/secrets//s",
      "/api/v1/namespaces/a/secrets/%2e%2e", "/api/v1/namespaces/a/secrets/%ff%fe",
      "/api/v1/namespaces/a/secrets/%2", "/api/v1/namespaces/a/secrets/%zz", "/api/v1/Secrets",
      "/api/v1/secret", "/api/v1/secrets/s", "/api/v1/namespaces/a/nodes", "/api/v9/pods",
      "/api/v1/namespaces/a/configmaps/c/status", "/apis/resource.k8s.io/v1beta1/deviceclasses",
      "/api/v1/namespaces/a/pods/p/status/more",
    ])
  func tricks(path: ByteString) {
    #expect {
      try Self.path(path)
    } throws: { error in
      (error as? APIError).map { [400, 404].contains($0.code) } ?? false
    }
  }

  @Test("allow the methods that the resource supports")
  func methods() throws {
    let all = try Self.objects("/api/v1/pods")
    #expect(try all.verb(method: "GET") == .list)
    #expect(try all.verb(method: "GET", isWatch: true) == .watch)
    #expect(throws: APIError.methodNotAllowed) { try all.verb(method: "POST") }
    let some = try Self.objects("/api/v1/namespaces/a/pods")
    #expect(try some.verb(method: "POST") == .create)
    #expect(try some.verb(method: "DELETE") == .deleteCollection)
    #expect(throws: APIError.methodNotAllowed) { try some.verb(method: "PUT") }
    let one = try Self.objects("/api/v1/namespaces/a/pods/p")
    #expect(try one.verb(method: "PATCH") == .patch)
    #expect(throws: APIError.methodNotAllowed) { try one.verb(method: "HEAD") }
    // There is no single binding, so there is nothing to allow.
    let binding = try Self.objects("/api/v1/namespaces/a/bindings/x")
    #expect(throws: APIError.unknownResource) { try binding.verb(method: "PUT") }
  }

  @Test("keep the proxied remainder unchanged")
  func proxied() throws {
    let path = try Self.objects("/api/v1/namespaces/a/services/s/proxy/x/%2e%2e//y/")
    #expect(path.proxiedPath == "x/%2e%2e//y/")
  }
}
