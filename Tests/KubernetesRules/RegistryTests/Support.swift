import KeelsonKubernetesRecordings
import KeelsonPrimitives

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonSerialization

/// Parses a JSON literal of a test.
func json(_ text: ByteString) -> Value {
  do {
    return try Value(json: Bytes(text.utf8))
  } catch {
    fatalError("a sample is no JSON: \(error)")
  }
}

/// Decodes bytes as UTF-8.
func text(_ bytes: Bytes) -> ByteString { ByteString(decoding: bytes) }

/// The value of a document in YAML.
func yaml(_ text: ByteString) throws -> Value {
  try OrderedValue(yaml: Bytes(text.utf8), limits: DocumentLimits()).value
}

/// Objects for several tests.
enum Samples {
  static let definition = json(
    #"""
    {"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
     "metadata":{"name":"gadgets.shop.example"},
     "spec":{"group":"shop.example","scope":"Namespaced",
      "names":{"plural":"gadgets","singular":"gadget","kind":"Gadget","shortNames":["gg"]},
      "versions":[{"name":"v1","served":true,"storage":true,
       "selectableFields":[{"jsonPath":".spec.color"}],
       "additionalPrinterColumns":[{"name":"Size","type":"integer","jsonPath":".spec.size"},
        {"name":"Color","type":"string","jsonPath":".spec.color","description":"What it looks like."}],
       "subresources":{"status":{}},
       "schema":{"openAPIV3Schema":{"type":"object","description":"Something to sell.","properties":{
        "spec":{"type":"object","properties":{"size":{"type":"integer"},"color":{"type":"string"}}}}}}},
       {"name":"v1beta1","served":true,"storage":false,
        "schema":{"openAPIV3Schema":{"type":"object"}}}]}}
    """#)

  static func type(_ name: ByteString) -> ResourceType {
    guard let type = RequestPathTests.table.type(named: name) else {
      fatalError("there is no type \(name)")
    }
    return type
  }

  /// An object in the store.
  static func record(_ text: ByteString, revision: Int64 = 7) throws -> StoredRecord {
    let object = json(text)
    guard
      let type = RequestPathTests.table.type(
        apiVersion: object["apiVersion"]?.string ?? "", kind: object["kind"]?.string ?? "")
    else { throw APIError.badRequest("the sample has an unknown kind") }
    var record = try StoredRecord(responded: object, type)
    record.modRevision = Revision(revision)
    return record
  }

  static let pod = #"""
    {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"a","uid":"u",
     "creationTimestamp":"2026-01-02T03:04:05Z","labels":{"app":"web","z":"1"}},
     "spec":{"nodeName":"n1","containers":[{"name":"c","image":"<i> & \u2028","resources":{}}]},
     "status":{"phase":"Running"}}
    """#

  static let gadget = #"""
    {"apiVersion":"shop.example/v1","kind":"Gadget","metadata":{"name":"g","namespace":"a",
     "labels":{"app":"web"},"uid":"u"},"spec":{"size":3,"color":"red"}}
    """#
}
