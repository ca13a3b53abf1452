import KeelsonPrimitives
import Testing

@testable import KeelsonEtcdRescue

@Suite("A rescue of keys with a flipped bit")
struct FlippedKeyTests {
  private let folders = ResourceFolders(keys: [
    Bytes("/registry/apiextensions.k8s.io/customresourcedefinitions/shelves.example.com".utf8)
  ])

  private func isSound(_ key: Bytes, _ value: String) -> Bool {
    RescuedObject.isIntact(Bytes(value.utf8), at: key) && !folders.isStray(key)
  }

  @Test(
    "notices each bit of an object's key",
    arguments: [
      ("configmaps/shop/a", "v1", "ConfigMap", "shop"),
      ("services/endpoints/shop/a", "v1", "Endpoints", "shop"),
      ("clusterroles/a", "rbac.authorization.k8s.io/v1", "ClusterRole", ""),
      ("apiregistration.k8s.io/apiservices/a", "apiregistration.k8s.io/v1", "APIService", ""),
      ("example.com/shelves/a", "example.com/v1", "Shelf", ""),
      ("example.com/shelves/shop/a", "example.com/v1", "Shelf", "shop"),
    ])
  func flipped(path: String, apiVersion: String, kind: String, namespace: String) {
    let key = Bytes("/registry/\(path)".utf8)
    let value = """
      {"apiVersion": "\(apiVersion)", "kind": "\(kind)", "metadata": {"name": "a", "namespace": "\(namespace)"}}
      """
    #expect(isSound(key, value))

    for bit in 0..<key.count * 8 {
      var flipped = key
      flipped[bit / 8] ^= 1 << (bit % 8)
      #expect(!isSound(flipped, value), "\(String(decoding: flipped, as: UTF8.self))")
    }
  }

  @Test(
    "accepts another prefix, and a resource without its definition",
    arguments: [
      "/registry-b/secrets/shop/a", "/registry2/secrets/shop/a", "/other/secrets/shop/a",
      "/registry/secrets.example.com/stores/shop/a",
    ])
  func similar(key: String) {
    #expect(isSound(Bytes(key.utf8), "k8s:enc:aescbc:v1:key1:text"))
  }
}
