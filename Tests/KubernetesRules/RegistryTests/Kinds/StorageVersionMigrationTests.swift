import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

@Suite("Storage version migrations")
struct StorageVersionMigrationTests {
  @Test("keep their resource, their resource version and their result")
  func lifecycle() throws {
    var server = ObjectServer()
    let empty = try yaml(
      "{apiVersion: storagemigration.k8s.io/v1, kind: StorageVersionMigration, metadata: {name: m}}"
    )
    #expect(server.post(empty).status == 422)
    #expect(
      server.post(empty.with(path: ["spec", "resource", "resource"], "secrets")).status == 201)

    func conditions(_ types: ByteString...) -> ByteString {
      let items = types.map {
        "{type: \($0), status: 'True', reason: A, lastTransitionTime: '2026-01-01T00:00:00Z'}"
      }
      return "{status: {conditions: [\(items.joined(separator: ", "))]}}"
    }
    for (suffix, patch, status) in [
      ("", "{spec: {resource: {group: apps}}}", 422),
      ("/status", "{status: {resourceVersion: x}}", 422),
      ("/status", "{status: {resourceVersion: '7'}}", 200),
      ("/status", "{status: {resourceVersion: '8'}}", 422),
      ("/status", conditions("Succeeded", "Failed"), 422),
      ("/status", conditions("Succeeded"), 200),
      ("/status", conditions("Running"), 422),
    ] {
      let outcome = server.handle(
        .init(
          method: "PATCH",
          path: "/apis/storagemigration.k8s.io/v1/storageversionmigrations/m" + suffix,
          body: try yaml(patch).json, contentType: "application/merge-patch+json"))
      #expect(outcome.status == status, "\(patch)")
    }
  }
}
