import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests

@Suite("Request attributes for authorization")
struct RequestAttributesTests {
  private static func message(_ method: ByteString, _ target: ByteString) -> ByteString {
    let parts = target.split(separator: "?", maxSplits: 1).map(ByteString.init)
    let query = QueryParameters(parts.count > 1 ? parts[1] : "")
    let attributes = RequestAttributes(method: method, path: parts[0], query)
    return AuthorizationAttributes(attributes).forbidden(for: "ann").message
  }

  @Test("the attributes of a path do not depend on whether it is served")
  func servedPaths() throws {
    var count = 0
    for path in [
      "/api/v1/pods", "/api/v1/namespaces", "/api/v1/namespaces/a", "/api/v1/namespaces/a/pods",
      "/api/v1/namespaces/a/finalize", "/api/v1/namespaces/a/pods/p",
      "/api/v1/namespaces/a/pods/p/log", "/api/v1/namespaces/a/bindings", "/api/v1/nodes/n/status",
      "/apis/apps/v1/namespaces/a/deployments/d/scale", "/apis/storage.k8s.io/v1/csinodes",
    ] {
      guard case .objects(let served) = try RequestPath(path, in: .kubernetes) else {
        Issue.record("\(path) leads to no object")
        continue
      }
      for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] {
        for parameters in ["", "watch=1"] {
          let query = QueryParameters(parameters)
          let isWatch = query.flag("watch") ?? false
          guard let verb = try? served.verb(method: method, isWatch: isWatch) else { continue }
          let attributes = RequestAttributes(method: method, path: path, query)
          #expect(
            AuthorizationAttributes(attributes) == AuthorizationAttributes(verb, served, query),
            "\(method) \(path)")
          count += 1
        }
      }
    }
    #expect(count > 40)
  }

  @Test("a denial describes the request, whether or not the resource exists")
  func messages() {
    let user = #"User "ann" cannot "#
    for (method, target, expected) in [
      (
        "GET", "/api/v1/pods",
        #"pods is forbidden: \#(user)list resource "pods" in API group "" at the cluster scope"#
      ),
      (
        "GET", "/api/v1/namespaces/a/pods/p/log",
        #"pods "p" is forbidden: \#(user)get resource "pods/log" in API group "" "#
          + #"in the namespace "a""#
      ),
      (
        "DELETE", "/apis/apps/v1/namespaces/a/deployments",
        #"deployments.apps is forbidden: \#(user)deletecollection resource "deployments" in API "#
          + #"group "apps" in the namespace "a""#
      ),
      (
        "PUT", "/api/v1/namespaces/a/finalize",
        #"namespaces "a" is forbidden: \#(user)update resource "namespaces/finalize" in API "#
          + #"group "" in the namespace "a""#
      ),
      (
        "GET", "/apis/none/v1/things?watch=1",
        #"things.none is forbidden: \#(user)watch resource "things" in API group "none" "#
          + "at the cluster scope"
      ),
      ("POST", "/apis/apps/v1", #"forbidden: \#(user)post path "/apis/apps/v1""#),
    ] {
      #expect(Self.message(method, target) == expected)
    }
  }

  @Test(
    "a denial has the same message as kube-apiserver's",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func recorded() throws {
    var count = 0
    for exchange in try RecordedExchange.all() where exchange.status == 403 {
      guard let received = exchange.response, received["status"] == "Failure",
        let user = String(received.string("message")).firstMatch(
          of: #/User "([^"]+)" cannot [a-z]+ r/#)
      else { continue }
      let attributes = RequestAttributes(
        method: exchange.method, path: exchange.path, exchange.query)
      let refusal = AuthorizationAttributes(attributes).forbidden(for: ByteString(user.1)).status
      #expect(Recordings.difference(received, refusal) == nil, "\(exchange.target)")
      count += 1
    }
    #expect(count >= 5)
  }

  @Test(
    "a path is public if any user may get it",
    .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
  func publicPaths() throws {
    var count = 0
    for line in try Recordings.lines("access.jsonl") {
      guard line["user"]?.text == "system:anonymous", let path = line["path"]?.text else {
        continue
      }
      for isAllowed in [true, false] {
        let verbs = (line[isAllowed ? "allowed" : "denied"]?.members ?? [])
          .flatMap { $0.value.elements ?? [] }.compactMap(\.text)
        for verb in verbs {
          let attributes = RequestAttributes(
            method: verb.uppercased(), path: path, QueryParameters(""))
          #expect(attributes.isPublic == isAllowed, "\(verb) \(path)")
          count += 1
        }
      }
    }
    #expect(count > 20)
  }
}
