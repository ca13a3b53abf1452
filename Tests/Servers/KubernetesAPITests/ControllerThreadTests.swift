import Foundation
import KeelsonPrimitives
import Testing

@testable import KeelsonKubernetesAPI
@testable import KeelsonKubernetesRuntime

@Suite("Controllers of a member", .serialized)
struct ControllerThreadTests {
  @Test("create the default objects, and nothing if they were stopped before they started")
  func stop() async throws {
    let server = try await TestServer()
    try await server.startControllers()
    #expect(server.has("/registry/namespaces/default"))
    await server.stop()

    let stopped = try await TestServer()
    stopped.api.stopControllers()
    try await stopped.startControllers()
    #expect(!stopped.has("/registry/namespaces/default"))
    await stopped.stop()
  }

  @Test("report when a kube-controller-manager takes over their work, and when it stops")
  func others() async throws {
    let server = try await TestServer()
    try await server.startControllers()
    let lease = "/registry/leases/kube-system/kube-controller-manager"
    try await server.put(
      lease,
      """
      {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease",
       "metadata": {"name": "kube-controller-manager", "namespace": "kube-system"},
       "spec": {"holderIdentity": "a", "leaseDurationSeconds": 600,
                "renewTime": "\(Date.now.ISO8601Format())"}}
      """)
    try await server.notices.wait(for: "another control plane is active")
    #expect(!server.notices.all.contains { $0.contains("no other control plane") })
    try await server.delete(prefix: lease)
    try await server.notices.wait(for: "no other control plane is active")
    await server.stop()
  }

  @Test("continue while one of them waits for a write")
  func slowWrite() async throws {
    let server = try await TestServer()
    // The creation of the `kubernetes` service waits for this lock.
    let isTaken = server.api.context.writes.serviceLock.lock {}
    #expect(isTaken)
    async let start: Void = server.startControllers()
    try await server.wait(for: "/registry/serviceaccounts/default/default")
    let service = "/registry/services/specs/default/kubernetes"
    #expect(!server.has(service))
    server.api.context.writes.serviceLock.unlock()
    try await start
    #expect(server.has(service))
    await server.stop()
  }
}
