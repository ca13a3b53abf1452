import KeelsonAPIMachinery
import KeelsonAccessReview
import KeelsonAuthorization
import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("The rules of the access review")
struct RuleTests {
  private func lines(_ value: Value?) -> [ByteString] {
    (value?.elements ?? []).compactMap(\.string)
  }

  @Test("find each way to cluster-admin", arguments: try ReviewCase.all(with: "chains"))
  func chains(_ example: ReviewCase) async throws {
    let items = try await example.access().findings().report.items
    let found = items.filter { $0["check"] == "escalation" }.map { item -> ByteString in
      let steps = item.list("chain").map { $0.string("technique") }
      return item.string("subject") + ": " + steps.joined(separator: " ")
    }
    #expect(found == lines(example.fields["chains"]))
  }

  @Test("make the other findings", arguments: try ReviewCase.all(with: "findings"))
  func findings(_ example: ReviewCase) async throws {
    let findings = try await example.access().findings()
    let found = findings.report.items.filter { $0["check"] != "escalation" }.map {
      $0.string("check") + ": " + $0.string("subject")
    }
    #expect(found == lines(example.fields["findings"]))
    #expect(findings.isIncomplete == (example.fields["incomplete"] == true))
  }

  @Test("say who can make a request", arguments: try ReviewCase.all(with: "who"))
  func whoCan(_ example: ReviewCase) async throws {
    var access = try await example.access()
    for question in example.fields["who"]?.object?.members ?? [] {
      let words = ReviewCase.words(question.name)
      let path = ReviewCase.words(words[1], separator: "/")
      let request = AuthorizationAttributes(
        words[0], path[0], name: path.count > 1 ? path[1] : "",
        namespace: words[2] == "*" ? "" : words[2])
      let report = try await access.whoCan(
        request, type: .builtIn(path[0]), isIndirect: words.count > 3)

      // The default roles give much to Kubernetes' own components.
      let holders = report.items.filter { ["User", "EtcdUser"].contains($0.string("kind")) }
        .filter { !$0.string("name").hasPrefix("system:") }
      let found = holders.map { $0.string("name") + " " + ReviewCase.words($0.string("via"))[0] }
      #expect(found.sorted() == lines(question.value), "\(question.name)")
    }
  }

  @Test("list the rights that take effect", arguments: try ReviewCase.all(with: "rights"))
  func rights(_ example: ReviewCase) async throws {
    let report = try await example.access().rights(of: UserInfo("ann", groups: []))
    let found = report.items.map {
      lines($0["verbs"]).joined(separator: ",") + " " + $0.string("resource")
    }
    #expect(found == lines(example.fields["rights"]))
  }

  @Test("summarize a change, worst first", arguments: try ReviewCase.all(with: "change"))
  func effects(_ example: ReviewCase) async throws {
    let changes = try ReviewCase.objects(of: example.fields["change"] ?? .null).map { object in
      let type = try #require(
        ResourceTable.kubernetes.type(
          apiVersion: object.string("apiVersion"), kind: object.string("kind")))
      let key = type.key(
        namespace: object[path: "metadata", "namespace"]?.string,
        name: object.string("metadata", "name"))
      return Value.object(["key": .string(ByteString(decoding: key)), "object": object])
    }
    let summary = try await example.access().effects(of: changes).split(separator: "\n")
    let expected = lines(example.fields["summary"])
    try #require(summary.count >= expected.count, "\(summary)")
    for (line, start) in zip(summary, expected) {
      #expect(ByteString(line).hasPrefix("# " + start))
    }
  }
}
