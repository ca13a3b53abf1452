import Foundation
import KeelsonKubernetesRecordings
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonRequests

@Suite(
  "Discovery and OpenAPI documents",
  .enabled(if: Recordings.folder != nil, "\(TestSettings.dataReason)"))
struct RecordedDiscoveryTests {
  /// The documents without the resources that are newer than the recordings.
  static let documents = {
    var table = ResourceTable.kubernetes
    for resource in Recordings.newResources { table.runtimeConfig.settings[resource] = false }
    return APIDocuments(table, serverAddress: "127.0.0.1:33002")
  }()

  /// Returns the types whose rows in the schema's table differ from those of the recorded release.
  private static func changedTypes() throws -> Set<ByteString> {
    func rows(_ path: String) throws -> Set<[Substring]> {
      let lines = try String(contentsOfFile: path, encoding: .utf8).split(separator: "\n")
      let rows = lines.map { $0.split(separator: "\t", omittingEmptySubsequences: false) }
      // Only this project's table has a 14th column, which marks the fields that are gone.
      return Set(rows.filter { $0.count < 14 || $0[13].isEmpty }.map { Array($0.prefix(11)) })
    }
    let name: String = "kubernetes-schema.tsv"
    let ours: String = #filePath + "/../../../../../scripts/generate/tables/" + name
    let changed = try rows(URL(filePath: ours).standardized.path)
      .symmetricDifference(rows(#require(TestSettings.dataFolder(name))))
    return Set(changed.map { ByteString(String($0[0])) })
  }

  static func files(_ isMeant: (ByteString) -> Bool) throws -> [ByteString] {
    try FileManager.default.contentsOfDirectory(atPath: (Recordings.folder ?? "") + "/discovery")
      .map(ByteString.init).filter(isMeant).sorted()
  }

  @Test("list the same resources in the same order")
  func discovery() throws {
    let aggregated =
      "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json"
    var held = 0
    for file in try Self.files({ !$0.hasPrefix("openapi") }) {
      let name = file.replacing(".json", with: "")
      let document: APIDocument
      let parts = name.split(separator: "-", maxSplits: 1).map(ByteString.init)
      if parts.count == 1 {
        document = name.hasPrefix("apis") ? .groups : .coreVersions
      } else if parts[0] == "api" {
        document = .resources(group: "", version: parts[1])
      } else {
        let place = parts[1].lastIndex(of: "-") ?? parts[1].endIndex
        document = .resources(
          group: ByteString(parts[1][..<place]), version: ByteString(parts[1][place...].dropFirst())
        )
      }
      let received = try Self.documents.response(
        document, accept: name.hasSuffix("aggregated") ? aggregated : "application/json, */*")
      let ours = try Recordings.ordered(received.body).jsonText
      let theirs = try Recordings.document("discovery/" + file).jsonText
      #expect(Recordings.difference(ours, theirs) == nil, "\(file)")
      if ours == theirs { held += 1 }
    }
    print("discovery documents that are equal: \(held)")
    #expect(held > 20)
  }

  /// Documents about other components of a server.
  static let exceptions = [
    "openapi-v3-.well-known-openid-configuration", "openapi-v3-openid-v1-jwks",
  ]

  @Test("describe the schemas and operations of objects in OpenAPI")
  func openAPI() throws {
    var (documents, paths, schemas) = (0, 0, 0)
    var others: [ByteString] = []
    let changed = try Self.changedTypes()
    for file in try Self.files({ $0.hasPrefix("openapi-v") }) {
      let name = file.replacing(".json.gz", with: "")
      if Self.exceptions.contains(name) { continue }
      let recorded = try Recordings.document("discovery/" + file).value
      let document: APIDocument
      if name == "openapi-v2" {
        document = .openAPIv2
      } else if name == "openapi-v3" {
        document = .openAPIv3Paths
      } else {
        let parts = name.dropFirst("openapi-v3-".count).split(separator: "-").map(ByteString.init)
        document = .openAPIv3(parts.joined(separator: "/"))
      }
      let ours: Value
      do {
        ours = try Value(json: Self.documents.response(document).body)
      } catch {
        others.append("\(name): \(error)")
        continue
      }
      documents += 1
      let places = [["paths"], ["components", "schemas"], ["definitions"]]
      for place in places {
        func find(_ value: Value) -> Value.Object? {
          place.reduce(Optional(value)) { $0?[$1] }?.object
        }
        guard let theirs = find(recorded) else { continue }
        let shared = recorded["parameters"]?.object ?? Value.Object()
        let known = find(ours)
        for member in theirs.members
        where !Self.isForeign(member.name) && !changed.contains(member.name) {
          let left = Self.compared(known?[member.name] ?? .null, [:])
          let right = Self.compared(member.value, shared)
          if document == .openAPIv3Paths ? known?[member.name] != nil : left == right {
            if place == ["paths"] { paths += 1 } else { schemas += 1 }
          } else {
            let difference = Recordings.difference(
              ByteString(decoding: left.json),
              ByteString(decoding: right.json))
            others.append("\(name) \(member.name): \(difference ?? "")")
          }
        }
      }
    }
    print(
      "OpenAPI: \(documents) documents, \(paths) paths and \(schemas) schemas hold, others: \(others.count)"
    )
    for other in others.prefix(25) { print(other) }
    #expect(others.isEmpty)
    #expect(documents > 20 && paths > 100 && schemas > 100)
  }

  private static func isForeign(_ path: ByteString) -> Bool {
    path.hasPrefix("/.well-known") || path.hasPrefix(".well-known") || path.contains("openid")
  }

  /// Strips a part of a document of what is not compared: descriptions and defaults; enums of list elements and
  /// mutually exclusive fields, which the schema lacks; and, in the older format, what clients may send.
  /// - Parameter shared: the parameters that the document defines once for all paths.
  private static func compared(_ value: Value, _ shared: Value.Object) -> Value {
    let prefix = "#/parameters/"
    if let name = value["$ref"]?.string, name.hasPrefix(prefix),
      let parameter = shared[ByteString(name.dropFirst(prefix.count))]
    {
      return compared(parameter, shared)
    }
    switch value {
    case .array(let elements):
      let parts = elements.map { compared($0, shared) }.filter { $0["name"] != "shardSelector" }
      // The order of names is irrelevant.
      return .array(parts.sorted { $0.json.lexicographicallyPrecedes($1.json) })
    // A reference without other attributes may stand alone.
    case .object(let object)
    where object.count == (object["description"] == nil ? 1 : 2)
      && object["allOf"]?.elements?.count == 1:
      return compared(object["allOf"]?.elements?[0] ?? .null, shared)
    case .object(let object):
      var members: [Value.Object.Member] = []
      for member in object.members {
        if ["consumes", "schemes", "x-kubernetes-unions"].contains(member.name) { continue }
        if ["additionalProperties", "items"].contains(member.name),
          case .object(var element) = member.value, element["enum"] != nil
        {
          element["enum"] = nil
          members.append(.init(member.name, .object(element)))
          continue
        }
        // Every group has its own copy of the options.
        if member.name == "x-kubernetes-group-version-kind", let kinds = member.value.elements,
          kinds.contains(where: { ["DeleteOptions", "WatchEvent"].contains($0["kind"]?.string) })
        {
          continue
        }
        if ["default", "description"].contains(member.name), member.value.object?["type"] == nil,
          member.value.object?["$ref"] == nil, member.value.object?["allOf"] == nil
        {
          continue
        }
        members.append(.init(member.name, compared(member.value, shared)))
      }
      return Value.Object(unordered: members).map(Value.object) ?? .null
    default: return value
    }
  }
}
