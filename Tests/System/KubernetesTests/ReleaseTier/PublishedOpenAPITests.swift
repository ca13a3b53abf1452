import Foundation
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

import KeelsonDocuments

@Suite(
  "The OpenAPI of custom resources", .release,
  .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason)))
struct PublishedOpenAPITests {
  private static let crd = """
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: boxes.example.org}
    spec:
      group: example.org
      scope: Namespaced
      names: {plural: boxes, kind: Box}
      versions:
      - name: v2
        served: true
        storage: false
        schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
      - name: v1
        served: true
        storage: true
        selectableFields: [{jsonPath: .color}]
        subresources: {status: {}, scale: {specReplicasPath: .spec.n, statusReplicasPath: .status.n}}
        schema:
          openAPIV3Schema:
            type: object
            required: [color, maybe]
            properties:
              metadata: {type: object, properties: {name: {type: string, maxLength: 9}}}
              color: {type: string, default: red, enum: [red], example: red, title: Color, nullable: false}
              maybe: {type: object, nullable: true, properties: {a: {type: string}}}
              size: {type: number, minimum: 0, exclusiveMaximum: false, maximum: 2.5, externalDocs: {url: u}}
              port: {x-kubernetes-int-or-string: true}
              share: {x-kubernetes-int-or-string: true, anyOf: [{pattern: a}, {minimum: 1}]}
              spelled: {x-kubernetes-int-or-string: true, anyOf: [{type: integer}, {type: string}]}
              open: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {a: {type: string}}}
              any: {type: array, x-kubernetes-preserve-unknown-fields: true, items: {type: string}}
              holes: {type: object, required: [a], additionalProperties: {type: string, nullable: true}}
              free: {type: object, additionalProperties: true}
              either:
                type: object
                properties: {a: {type: boolean, default: false}, b: {type: string}}
                oneOf: [{required: [a]}, {required: [b]}]
                x-kubernetes-validations: [{rule: "true", message: m}]
              parts:
                type: array
                x-kubernetes-list-type: atomic
                items: {type: object, x-kubernetes-embedded-resource: true, properties: {spec: {type: object}}}
              raw: {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
    """

  /// Removes the descriptions, which are each server's own.
  private static func comparable(_ value: Value) -> Value {
    guard var object = value.object else { return value }
    object["description"] = nil
    for member in object.members { object[member.name] = Self.comparable(member.value) }
    return .object(object)
  }

  /// Returns the CRD's schemas and its operations; nil unless both versions are published.
  private static func published(
    by kubectl: ([String]) async throws -> Finished
  ) async throws -> [String: Value]? {
    var found: [String: Value] = [:]
    for path in ["v3/apis/example.org/v1", "v3/apis/example.org/v2", "v2"] {
      let response = try await kubectl(["get", "--raw", "/openapi/" + path])
      guard response.code == 0 else { return nil }
      let document = try Value(json: Array(response.output.utf8))
      let schemas = document["definitions"] ?? document[path: "components", "schemas"]
      let own = (schemas?.object?.members ?? []).filter { $0.name.hasPrefix("org.example.") }
      if own.isEmpty { return nil }
      for member in own { found["\(path) \(member.name)"] = comparable(member.value) }
      for item in document["paths"]?.object?.members ?? [] where item.name.contains("example.org") {
        found["\(path) \(item.name)"] = .array(
          item.value.object?.members.map { .string($0.name) } ?? [])
      }
    }
    return found
  }

  @Test("has the same schemas and paths as kube-apiserver's")
  func same() async throws {
    let cluster = try await KubernetesCluster()
    let peer = try await APIServer(on: cluster)
    let created = try await peer.kubectl(["create", "-f", "-"], input: Self.crd)
    try #require(created.code == 0, "\(created.errors)")
    let expected = try await eventually("kube-apiserver's documents", seconds: 120) {
      try await Self.published { try await peer.kubectl($0) }
    }
    let actual = try #require(try await Self.published { try await cluster.kubectl($0) })
    for name in Set(expected.keys).union(actual.keys).sorted() {
      #expect(actual[name]?.jsonText == expected[name]?.jsonText, "\(name)")
    }
    let explained = try await cluster.kubectl([
      "explain", "--api-version=example.org/v1", "boxes.metadata",
    ])
    #expect(explained.output.contains("Standard object's metadata"), "\(explained)")
  }
}
