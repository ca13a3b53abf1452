import KeelsonMVCC
import KeelsonMember
import KeelsonPrimitives
import Testing

@testable import KeelsonAdmission
@testable import KeelsonKubernetesAPI
@testable import KeelsonRegistry
@testable import KeelsonSerialization

@Suite("ClusterIPs of concurrently created services", .serialized)
struct ServiceAddressTests {
  private static func service(_ name: String) -> String {
    #"{"metadata":{"name":"\#(name)"},"spec":{"type":"NodePort","ports":[{"port":80}]}}"#
  }

  @Test("are unique, although some requests are rejected and other clients write services too")
  func manyAtOnce() async throws {
    let server = try await TestServer()
    try await server.put("/registry/namespaces/shop", "{}")
    let path = "/api/v1/namespaces/shop/services"
    let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
      for number in 0..<60 {
        // Two requests use each name, and the second is rejected.
        group.addTask {
          try await server.sendRequest("POST", path, Self.service("s\(number / 2)")).status
        }
        if number % 20 == 10 {
          let other =
            #"{"spec":{"clusterIP":"10.96.1.\#(number)","clusterIPs":["10.96.1.\#(number)"]}}"#
          try await server.put("/registry/services/specs/shop/other\(number)", other)
        }
      }
      return try await group.reduce(into: []) { $0.append($1) }
    }
    #expect(statuses.count { $0 == 201 } == 30 && statuses.count { $0 == 409 } == 30)
    let found = try server.member.store.range(
      RangeOperation(.prefix(Bytes("/registry/services/specs/".utf8))))
    let services = found.records.compactMap {
      StoredValue($0.value).object.map(ServiceAllocations.init)
    }
    #expect(services.count == 33)
    #expect(services.reduce(into: Set<ByteString>()) { $0.formUnion($1.addresses) }.count == 33)
    #expect(services.reduce(into: Set<Int64>()) { $0.formUnion($1.ports) }.count == 30)
    await server.stop()
  }

  @Test("are released with their services, however many are deleted at once")
  func manyDeletions() async throws {
    let server = try await TestServer()
    try await server.put("/registry/namespaces/shop", "{}")
    let path = "/api/v1/namespaces/shop/services"
    for (method, status) in [("POST", 201), ("DELETE", 200)] {
      let statuses = try await withThrowingTaskGroup(of: Int.self) { group in
        for number in 0..<150 {
          group.addTask {
            method == "POST"
              ? try await server.sendRequest(method, path, Self.service("s\(number)")).status
              : try await server.sendRequest(method, path + "/s\(number)").status
          }
        }
        return try await group.reduce(into: []) { $0.append($1) }
      }
      #expect(statuses == Array(repeating: status, count: 150))
    }
    let left = try server.member.store.range(
      RangeOperation(.prefix(ServiceAllocator.addressPrefix)))
    #expect(left.count == 0)
    await server.stop()
  }

  @Test("that were released can be allocated again at once")
  func freedAddress() async throws {
    let server = try await TestServer()
    try await server.put("/registry/namespaces/shop", "{}")
    let path = "/api/v1/namespaces/shop/services"
    let named =
      #"{"metadata":{"name":"a"},"spec":{"clusterIP":"10.96.0.99","ports":[{"port":80}]}}"#
    for _ in 0..<3 {
      #expect(try await server.sendRequest("POST", path, named).status == 201)
      let second = named.replacing("\"a\"", with: "\"b\"")
      #expect(try await server.sendRequest("POST", path, second).text.contains("already allocated"))
      #expect(try await server.sendRequest("DELETE", path + "/a").status == 200)
    }
    await server.stop()
  }
}
