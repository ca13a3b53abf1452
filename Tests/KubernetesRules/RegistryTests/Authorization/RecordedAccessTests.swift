import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonFieldManager
@testable import KeelsonRegistry
@testable import KeelsonRequests
@testable import KeelsonSerialization

/// `KEELSON_TEST_DATA=FOLDER make check FILTER=RecordedAccessTests` replays kube-apiserver's authorization decisions.
@Suite("Recorded decisions", .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedAccessTests {
  /// A cluster with the recorded roles and users.
  private struct Stage {
    var cluster: ControlledCluster
    var index = RBACIndex()
    var users: [ByteString: UserInfo] = [:]

    init(_ lines: [Value]) throws {
      cluster = try ControlledCluster()
      for name in ["team", "other"] {
        try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: \(name)}}")
      }
      for line in lines {
        if let object = line["object"] { try cluster.create(object.jsonText) }
        let groups = line.list("groups").compactMap(\.string)
        if groups.isEmpty { continue }
        var user = UserInfo()
        (user.name, user.groups) = (line.string("user"), groups)
        users[user.name] = user
      }
      try cluster.settle()
      learn()
    }

    mutating func learn() {
      index = RBACIndex()
      for (key, record) in cluster.store.records { index.update(key, record.value) }
    }

    /// Tries to write a role or a binding. Only updates persist, because the recording deleted what it created.
    mutating func applyCommand(
      _ attempt: Value, _ requester: UserInfo
    ) throws(APIError) {
      guard case .objects(let path) = try RequestPath(attempt.string("path"), in: .kubernetes),
        let type = path.resource.type
      else { throw .unknownResource }
      let verb = try path.verb(method: attempt.string("method"))
      try index.check(AuthorizationAttributes(verb, path, QueryParameters("")), for: requester)
      var options = WriteOptions()
      options.requester = requester
      let body = attempt["body"] ?? .null
      var write = try WriteRequest(
        verb == .create ? .create : .patch, type: type, version: "v1", namespace: path.namespace,
        name: path.name ?? "", body: verb == .create ? body : nil,
        patch: verb == .create ? nil : ObjectPatch(.merge, body), options: options,
        kinds: .kubernetes, at: cluster.stamp)
      if !requester.isAdministrator { write.authorizer = index }
      var store = cluster.store
      _ = try store.applyCommand(write)
      if verb == .create { return }
      cluster.store = store
      learn()
    }
  }

  @Test("are the same, with their reasons, and so are the results of escalation attempts")
  func decisions() throws {
    let lines = try Recordings.lines("access.jsonl").map(\.value)
    var stage = try Stage(lines)
    var decisions = 0
    var attempts = 0
    for line in lines {
      let requester = stage.users[line.string("user")] ?? UserInfo()
      if let name = line["aggregated"]?.string {
        let role = try stage.cluster.get("rbac.authorization.k8s.io/v1", "ClusterRole", name)
        #expect(role.map(PolicyRule.all) == PolicyRule.all(of: line), "\(name)")
      } else if let attempt = line["attempt"] {
        attempts += 1
        var refusal: APIError?
        do throws(APIError) { try stage.applyCommand(attempt, requester) } catch { refusal = error }
        let difference =
          line["refused"].map { Recordings.difference(refusal: $0, refusal) } ?? refusal?.message
        #expect(difference == nil, "\(requester.name): \(attempt.jsonText)")
      } else if line["allowed"] != nil || line["denied"] != nil {
        decisions += Self.check(line, requester, stage.index)
      }
    }
    #expect(decisions == 11_238)
    #expect(attempts == 68)
  }

  /// Compares the verbs of a line with the actual decisions, and returns their count.
  private static func check(
    _ line: Value, _ requester: UserInfo, _ index: RBACIndex
  ) -> Int {
    var count = 0
    for (field, isAllowed) in [("allowed", true), ("denied", false)] {
      for (reason, verbs) in (line[field]?.object?.members ?? []).map({ ($0.name, $0.value) }) {
        for verb in (verbs.elements ?? []).compactMap(\.string) {
          count += 1
          let request =
            line["path"]?.string.map { AuthorizationAttributes(verb, path: $0) }
            ?? AuthorizationAttributes(
              verb, line.string("resource"), subresource: line.string("subresource"),
              apiGroup: line.string("group"), name: line.string("name"),
              namespace: line.string("namespace"))
          #expect(
            index.allows(request, to: requester) == isAllowed, "\(requester.name): \(request)")
          // If several bindings allow a request, the recording names any one of them.
          let reasons = isAllowed ? index.reasons(for: request, of: requester) : []
          #expect(
            reasons.contains(reason) || reason == index.reason(for: request, of: requester),
            "\(requester.name): \(request): \(reason)")
        }
      }
    }
    return count
  }
}
