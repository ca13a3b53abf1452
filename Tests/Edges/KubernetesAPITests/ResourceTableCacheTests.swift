import Testing

@testable import KubernetesAPI

@Suite("The served kinds")
struct ResourceTableCacheTests {
  @Test(
    "do not depend on CRDs if a path names a built-in group",
    arguments: [
      ("/api/v1/pods", true), ("/api/v1", true), ("//api//v1", true), ("/api", false),
      ("/apis/apps/v1/deployments", true), ("//apis//apps//v1", true), ("/apis/apps/", false),
      ("/apis/apps", false), ("/apis//v1", false), ("/apis", false),
      ("/apis/shop.example/v1/cups", false), ("/version", false), ("/", false), ("", false),
    ])
  func groups(path: String, isOwn: Bool) {
    #expect(ResourceTableCache.isBuiltInGroup(path) == isOwn)
  }
}
