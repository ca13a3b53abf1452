import Foundation
import KeelsonPrimitives
import KeelsonTestSupport
import Synchronization

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonKinds

/// A minimal API server for kubectl. It serves discovery, and objects that a test provides, over HTTP/1.1 on a loopback
/// port with one request per connection.
final class DiscoveryServer: Sendable {
  private let listener: RawListener
  private let responses: [ByteString: Bytes]
  private let requested = Mutex<Set<ByteString>>([])

  private typealias Bytes = [UInt8]

  /// - Parameter objects: objects by the paths at which they are served.
  init(_ table: ResourceTable = .kubernetes, objects: [ByteString: Value] = [:]) throws {
    responses = Self.responses(table).merging(objects.mapValues(\.json)) { $1 }
    listener = try RawListener()
    Thread.detachNewThread { [self] in serve() }
  }

  var port: Int { listener.port }

  /// The paths that were requested.
  var paths: Set<ByteString> { requested.withLock { $0 } }

  func stop() { shutdown(listener.descriptor, Int32(SHUT_RDWR)) }

  private func serve() {
    while true {
      let connection = accept(listener.descriptor, nil, nil)
      guard connection >= 0 else { break }
      response(connection)
      close(connection)
    }
  }

  private func response(_ connection: Int32) {
    var request: Bytes = []
    var chunk = Bytes(repeating: 0, count: 4096)
    while !request.contains(sequence: Bytes("\r\n\r\n".utf8)) {
      let count = recv(connection, &chunk, chunk.count, 0)
      guard count > 0, request.count < 65_536 else { return }
      request += chunk[..<count]
    }
    let words = ByteString(decoding: request).split(separator: " ")
    let path = words.count > 1 ? ByteString(words[1].prefix { $0 != "?" }) : ""
    requested.withLock { _ = $0.insert(path) }
    let body = responses[path]
    let head =
      "HTTP/1.1 \(body == nil ? "404 Not Found" : "200 OK")\r\nContent-Type: application/json\r\n"
      + "Content-Length: \(body?.count ?? 0)\r\nConnection: close\r\n\r\n"
    let bytes = Bytes(head.utf8) + (body ?? [])
    var place = 0
    while place < bytes.count {
      let count = bytes[place...].withUnsafeBytes {
        send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
      }
      guard count > 0 else { return }
      place += count
    }
  }

  /// Returns the discovery documents: versions, groups, and the kinds of each version.
  private static func responses(_ table: ResourceTable) -> [ByteString: Bytes] {
    var kinds: [ByteString: [Value]] = [:]
    var versions: [ByteString: [ByteString]] = [:]
    for type in table.types {
      for version in type.versions {
        kinds[type.apiVersion(version), default: []].append(.object(description(of: type)))
        if type.subresources.contains("scale") {
          kinds[type.apiVersion(version), default: []].append(
            .object([
              "name": .string("\(type.plural)/scale"), "namespaced": .bool(type.isNamespaced),
              "group": "autoscaling", "version": "v1", "kind": "Scale",
              "verbs": .array(["get", "patch", "update"]),
            ]))
        }
        if versions[type.group]?.contains(version) != true {
          versions[type.group, default: []].append(version)
        }
      }
    }
    var responses: [ByteString: Bytes] = [
      "/api": Value.object(["kind": "APIVersions", "versions": .array(["v1"])]).json,
      "/version": Value.object(["gitVersion": "v1.36.2", "major": "1", "minor": "36"]).json,
    ]
    for (version, kinds) in kinds {
      let list = Value.object([
        "kind": "APIResourceList", "groupVersion": .string(version), "resources": .array(kinds),
      ])
      responses[version.contains("/") ? "/apis/\(version)" : "/api/\(version)"] = list.json
    }
    let groups = versions.keys.filter { !$0.isEmpty }.sorted().map { group -> Value in
      let list = (versions[group] ?? []).map { version -> Value in
        .object([
          "groupVersion": .string("\(group)/\(version)"), "version": .string(version),
        ])
      }
      return .object([
        "name": .string(group), "versions": .array(list), "preferredVersion": list[0],
      ])
    }
    responses["/apis"] =
      Value.object([
        "kind": "APIGroupList", "apiVersion": "v1", "groups": .array(groups),
      ]).json
    return responses
  }

  private static func description(of type: ResourceType) -> Value.Object {
    [
      "name": .string(type.plural), "singularName": .string(type.singular),
      "namespaced": .bool(type.isNamespaced), "kind": .string(type.kind),
      "verbs": .array(type.verbs.map(Value.string)),
      "shortNames": .array(type.shortNames.map(Value.string)),
      "categories": .array(type.categories.map(Value.string)),
    ]
  }
}

extension Collection where Element == UInt8 {
  fileprivate func contains(sequence: [UInt8]) -> Bool {
    indices.contains { self[$0...].starts(with: sequence) }
  }
}
