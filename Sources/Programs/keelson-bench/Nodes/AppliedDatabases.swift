/// Custom resources that an operator applies again and again, each time with one field changed.
struct AppliedDatabases: Sendable {
  private static let path = "/apis/example.test/v1/namespaces/team-0/databases"
  private static let crd = """
    {"metadata":{"name":"databases.example.test"},"spec":{"group":"example.test","scope":"Namespaced",\
    "names":{"plural":"databases","kind":"Database"},"versions":[{"name":"v1","served":true,"storage":true,\
    "schema":{"openAPIV3Schema":{"type":"object","properties":{"spec":{"type":"object","required":["image"],"properties":{\
    "image":{"type":"string"},"replicas":{"type":"integer","minimum":1},"port":{"type":"integer","default":5432},\
    "settings":{"type":"object","additionalProperties":{"type":"string"}},\
    "users":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name"],\
    "items":{"type":"object","required":["name"],"properties":{"name":{"type":"string"},\
    "role":{"type":"string","enum":["reader","writer"]}}}}}}}}}}]}}
    """

  private let count: Int
  private let client: KubernetesClient

  /// Creates the CRD and its objects.
  init(count: Int, by client: KubernetesClient) async throws {
    (self.count, self.client) = (count, client)
    try await client.call(
      "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", Self.crd)
    let deadline = ProcessClock.now + 60
    while ProcessClock.now < deadline, (try? await client.resourceVersion("GET", Self.path)) == nil
    {
      try await Task.sleep(for: .milliseconds(50))
    }
    try await NodeFleet.forEach(count, apply)
  }

  func change(_ number: Int) async throws { try await apply(count + number) }

  private func apply(_ number: Int) async throws {
    let (name, image) = ("db-\(number % count)", "registry.example/db:\(number)")
    let body = """
      {"apiVersion":"example.test/v1","kind":"Database","metadata":{"name":"\(name)","labels":{"app":"shop","tier":"data"}},\
      "spec":{"image":"\(image)","replicas":3,"settings":{"connections":"100","cache":"256MB","timezone":"UTC"},\
      "users":[{"name":"shop","role":"writer"},{"name":"reports","role":"reader"}]}}
      """
    let response = try await client.call(
      "PATCH", "\(Self.path)/\(name)?fieldManager=operator&force=true", body,
      accept: KubernetesClient.json, patch: "apply-patch+yaml")
    guard response.start.contains(Array("\"\(image)\"".utf8)) else {
      throw BenchError("\(name): the response lacks the applied image")
    }
  }
}
