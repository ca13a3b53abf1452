import Testing

@Suite("Warnings")
struct WarningTests {
  @Test("are truncated if they would exceed the header size that clients accept")
  func bounds() async throws {
    let server = try await TestServer()
    let validations = (0..<20).map {
      #"{"expression":"false","message":"\#($0) \#(String(repeating: "x", count: 2_000))"}"#
    }
    let policy = """
      {"metadata":{"name":"p"},"spec":{"matchConstraints":{"resourceRules":[{"operations":["CREATE"],
        "apiGroups":[""],"apiVersions":["v1"],"resources":["namespaces"]}]},
        "validations":[\(validations.joined(separator: ","))]}}
      """
    let binding =
      #"{"metadata":{"name":"b"},"spec":{"policyName":"p","validationActions":["Warn"]}}"#
    let path = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic"
    #expect(try await server.sendRequest("POST", path + "ies", policy).head.contains(" 201 "))
    #expect(
      try await server.sendRequest("POST", path + "ybindings", binding).head.contains(" 201 "))
    let reply = try await server.sendRequest(
      "POST", "/api/v1/namespaces", #"{"metadata":{"name":"n"}}"#)
    #expect(reply.head.contains(" 201 "))
    #expect(reply.head.contains("warning: 299 - "))
    #expect(reply.head.utf8.count < 8_192)
    await server.stop()
  }
}
