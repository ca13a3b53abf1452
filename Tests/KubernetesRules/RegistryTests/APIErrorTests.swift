import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

@Suite("API errors")
struct APIErrorTests {
  @Test("describe their subject as kube-apiserver does")
  func notFound() throws {
    let type = try #require(ResourceTable.kubernetes.type(named: "deployments"))
    let status = APIError.notFound(type, "nothing").status
    #expect(
      ByteString(decoding: status.json)
        == #"{"apiVersion":"v1","code":404,"details":{"group":"apps","kind":"deployments","name":"nothing"},"#
        + #""kind":"Status","message":"deployments.apps \"nothing\" not found","metadata":{},"#
        + #""reason":"NotFound","status":"Failure"}"#)
  }
}
