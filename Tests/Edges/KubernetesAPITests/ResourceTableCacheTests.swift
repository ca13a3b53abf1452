import Testing

@testable import KubernetesAPI

@Suite("The kinds that are served")
struct ResourceTableCacheTests {
  @Test(
    "do not depend on definitions where a path names a group of Kubernetes' own",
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
