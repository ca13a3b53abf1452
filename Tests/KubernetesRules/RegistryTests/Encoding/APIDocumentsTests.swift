import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonRequests

@Suite("Discovery and OpenAPI documents with CRDs")
struct APIDocumentsTests {
  private static let documents = APIDocuments(
    RequestPathTests.table, serverAddress: "127.0.0.1:1")

  private static func value(_ document: APIDocument, accept: ByteString = "") throws -> Value {
    try Value(json: documents.response(document, accept: accept).body)
  }

  @Test("list the resources that CRDs add")
  func definitions() throws {
    let groups = try Self.value(.groups)["groups"]?.elements
    #expect(groups?.last?["name"] == "shop.example")
    #expect(groups?.last?[path: "preferredVersion", "version"] == "v1")
    let list = try Self.value(.resources(group: "shop.example", version: "v1"))
    #expect(list["resources"]?.elements?.map { $0["name"] } == ["gadgets", "gadgets/status"])
    let other = try Self.value(.resources(group: "shop.example", version: "v1beta1"))
    #expect(other["resources"]?.elements?.map { $0["name"] } == ["gadgets"])
    #expect(throws: APIError.unknownResource) { try Self.value(.group("none.example")) }
  }

  @Test("describe the schemas of custom resources in OpenAPI")
  func openAPI() throws {
    let document = try Self.value(.openAPIv3("apis/shop.example/v1"))
    let gadget = document[path: "components", "schemas", "example.shop.v1.Gadget"]
    #expect(gadget?["description"] == "Something to sell.")
    #expect(
      gadget?[path: "properties", "spec", "properties", "size", "type"] == "integer")
    let path = document["paths"]?["/apis/shop.example/v1/namespaces/{namespace}/gadgets/{name}"]
    let parameters = path?[path: "patch", "parameters"]?.elements?.map { $0["name"] }
    #expect(parameters?.contains("fieldValidation") == true)
    #expect(path?[path: "patch", "x-kubernetes-group-version-kind", "kind"] == "Gadget")
    let definitions = try Self.value(.openAPIv2)["definitions"]
    #expect(definitions?["example.shop.v1.GadgetList"] != nil)
  }

  @Test("regenerate only the OpenAPI of a changed CRD, and forget that of its former spec")
  func fragments() throws {
    let cache = OpenAPIFragmentCache()
    var table = RequestPathTests.table
    func get(_ document: APIDocument) throws -> Value {
      try Value(
        json: APIDocuments(table, serverAddress: "", fragments: cache).response(document).body)
    }
    var hashes: [Value?] = []
    var keys: [Set<OpenAPIFragmentCache.Key>] = []
    for subresources in [nil, Value.object(["status": .emptyObject])] {
      let version = Value.object(["name": "v1"]).with("subresources", subresources)
      let names = Value.object(["kind": "Till", "plural": "tills"])
      table.define(
        .object([
          "spec": .object(["group": "shop.example", "names": names, "versions": .array([version])])
        ]))
      hashes.append(try get(.openAPIv3Paths)[path: "paths", "apis/shop.example/v1"])
      let paths = try get(.openAPIv3("apis/shop.example/v1"))["paths"]
      #expect((paths?["/apis/shop.example/v1/tills/{name}/status"] != nil) == (subresources != nil))
      keys.append(cache.keys)
    }
    #expect(hashes[0] != hashes[1])
    #expect(keys.map(\.count) == [2, 2] && keys[0].intersection(keys[1]).count == 1)
  }

  @Test("encode only the changed group of aggregated discovery, with the same result")
  func aggregatedGroups() throws {
    let accept: ByteString = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
    let cache = DiscoveryGroupCache()
    let counted = DiscoveryGroupCache()
    var table = RequestPathTests.table

    /// Compares the document with an uncached one, and returns the groups that a cache has missed.
    func misses(_ extensions: [ExtensionVersion] = []) throws -> [ByteString] {
      var documents = APIDocuments(table, serverAddress: "")
      documents.extensions = extensions
      let plain = try documents.response(.groups, accept: accept)
      documents.groupCache = cache
      #expect(try documents.response(.groups, accept: accept) == plain)

      var missed: [ByteString] = []
      for (name, _) in table.servedGroups {
        #expect(!cache.json(of: name, in: table) { [] }.isEmpty)
        _ = counted.json(of: name, in: table) {
          missed.append(name)
          return []
        }
      }
      return missed
    }

    #expect(try misses() == table.servedGroups.map(\.name))
    let crd = json(
      #"{"spec":{"group":"shop.example","names":{"kind":"Till","plural":"tills"},"versions":[{"name":"v2"}]}}"#
    )
    let terminating = crd.with(path: ["metadata", "deletionTimestamp"], "2030-01-01T00:00:00Z")
    for next in [crd, terminating, crd.with(path: ["spec", "names", "shortNames"], .array(["t"]))] {
      table.define(next)
      #expect(try misses() == ["shop.example"])
    }
    table = RequestPathTests.table
    #expect(try misses() == ["shop.example"])

    let added = ExtensionVersion(apiServiceSpec: json(#"{"group":"shop.example","version":"v3"}"#))
    #expect(try misses([added]) == [])
    counted.removeGroups(notIn: .kubernetes)
    #expect(try misses() == ["shop.example"])

    table.runtimeConfig.settings["apps/v1/daemonsets"] = false
    #expect(try misses().contains("apps"))
  }

  @Test("have an ETag that changes with their content")
  func marks() throws {
    let plain = APIDocuments(.kubernetes, serverAddress: "127.0.0.1:1")
    let ours = try Self.documents.response(.groups)
    #expect(try ours.entityTag != plain.response(.groups).entityTag)
    #expect(try ours.entityTag == Self.documents.response(.groups).entityTag)
    #expect(ours.isKnown(ifNoneMatch: "\"x\", \(ours.entityTag)"))
    #expect(!ours.isKnown(ifNoneMatch: "\"x\""))
    let paths = try Self.value(.openAPIv3Paths)["paths"]
    #expect(paths?["apis/shop.example/v1"]?["serverRelativeURL"] != nil)
    #expect(
      try Self.documents.response(.openAPIv3Paths).contentType == "text/plain; charset=utf-8")
    // The example of FIPS 180-4.
    #expect(
      DocumentResponse.hash(Bytes("abc".utf8))
        == "BA7816BF8F01CFEA414140DE5DAE2223B00361A396177A9CB410FF61F20015AD")
  }

  @Test("are available in the protobuf encoding that kubectl requests")
  func binary() throws {
    let accept = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"
    let received = try Self.documents.response(.openAPIv2, accept: accept)
    #expect(received.contentType == "application/com.github.proto-openapi.spec.v2.v1.0+protobuf")
    var reader = ByteReader(received.body)
    var numbers: Set<UInt64> = []
    while !reader.isAtEnd {
      let (number, wireType) = try reader.readTag()
      numbers.insert(number)
      try reader.skipField(wireType: wireType)
    }
    #expect(numbers == [1, 2, 8, 9, 13])
  }
}
