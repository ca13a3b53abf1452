import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonEncoding
@testable import KeelsonRequests

@Suite("Response formats")
struct ResponseFormatTests {
  private static func form(
    _ accept: ByteString, _ query: ByteString = "", for target: ResponseFormat.Target = .object,
    isCustom: Bool = false
  ) throws -> ResponseFormat {
    try ResponseFormat(accept: accept, QueryParameters(query), for: target, isCustom: isCustom)
  }

  @Test("follow the client's highest preference")
  func choices() throws {
    #expect(try Self.form("").encoding == .json)
    #expect(try Self.form("*/*").encoding == .json)
    #expect(try Self.form("application/yaml;q=0.5, */*;q=0.1").encoding == .yaml)
    #expect(try Self.form("application/json;q=0.1, application/yaml").encoding == .yaml)
    let binary = "application/vnd.kubernetes.protobuf,application/json"
    #expect(try Self.form(binary).encoding == .protobuf)
    #expect(try Self.form(binary, isCustom: true).encoding == .json)
    // If the first format is not available, the second may be.
    let table = "application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1, application/json"
    #expect(try Self.form(table) == ResponseFormat(.json))
  }

  @Test("may show objects in another representation")
  func shapes() throws {
    let table = "application/json;as=Table;v=v1;g=meta.k8s.io"
    #expect(try Self.form(table).shape == .table(apiVersion: "meta.k8s.io/v1"))
    #expect(try Self.form(table, "includeObject=None").rowObject == .none)
    #expect(throws: APIError.self) { try Self.form(table, "includeObject=All") }
    #expect(throws: APIError.self) {
      try Self.form("application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io", for: .list)
    }
    #expect(throws: APIError.self) { try Self.form("application/json;as=Picture") }
    #expect(throws: APIError.self) { try Self.form("application/yaml", for: .watch) }
    let stream = "application/vnd.kubernetes.protobuf;stream=watch"
    for accept in [stream, "application/vnd.kubernetes.protobuf,application/json"] {
      #expect(try Self.form(accept, for: .watch).contentType == stream)
    }
    #expect(
      try Self.form("application/json;stream=watch", for: .watch).contentType == "application/json")
  }

  @Test("are pretty-printed on request")
  func pretty() throws {
    #expect(try Self.form("", "pretty=true").isPretty)
    #expect(try Self.form("application/json;pretty=1").isPretty)
    let query = QueryParameters("pretty=0")
    #expect(try !ResponseFormat(accept: "", query, userAgent: "curl/8", for: .object).isPretty)
    #expect(
      try ResponseFormat(accept: "", QueryParameters(""), userAgent: "curl/8", for: .object)
        .isPretty)
  }
}
