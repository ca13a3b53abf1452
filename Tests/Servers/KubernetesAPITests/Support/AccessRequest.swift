import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import KeelsonPrimitives
import KeelsonProcessHarness
import SwiftProtobuf

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

/// A user that sends requests to a server.
struct TestUser: Hashable, Sendable {
  var name: String
  var groups: [String] = []

  var isAnonymous: Bool { name == "system:anonymous" }
}

/// An authorization check, which can be expressed for each API.
struct AccessRequest: Hashable, Sendable {
  var verb: String
  var group = ""
  var resource = ""
  var subresource = ""
  var name = ""
  var namespace = ""
  /// The path of a non-resource request.
  var path: String?

  /// The name of no object, for requests that need a name.
  static let nobody = "zz-none"

  // MARK: The Kubernetes API

  /// Returns a request that changes nothing, and fails with another error if it is authorized; nil if the API has no
  /// such request.
  func request(as requester: TestUser) -> PlainRequest? {
    let headers =
      requester.groups.map { "Impersonate-Group: \($0)" } + [
        "Impersonate-User: \(requester.name)", "Authorization: Bearer \(TestServer.token)",
      ]
    if let path {
      return PlainRequest(method: verb.uppercased(), path: path, headers: headers)
    }
    var target = (group.isEmpty ? "/api/v1" : "/apis/\(group)/v1")
    if !namespace.isEmpty { target += "/namespaces/\(namespace)" }
    target += "/" + resource
    let object =
      target + "/" + (name.isEmpty ? Self.nobody : name)
      + (subresource.isEmpty ? "" : "/" + subresource)
    let isWhole = subresource.isEmpty
    let selector = name.isEmpty ? "" : "&fieldSelector=metadata.name%3D\(name)"
    let (method, place): (String, String)
    switch verb {
    case "get": (method, place) = ("GET", object)
    case "update": (method, place) = ("PUT", object)
    case "patch": (method, place) = ("PATCH", object)
    case "delete": (method, place) = ("DELETE", object + "?dryRun=All")
    case "create" where !isWhole: (method, place) = ("POST", object)
    case "create" where name.isEmpty: (method, place) = ("POST", target)
    case "list" where isWhole: (method, place) = ("GET", target + "?limit=1" + selector)
    // The resource version is invalid, so the watch does not stay open.
    case "watch" where isWhole:
      (method, place) = ("GET", target + "?watch=1&resourceVersion=x" + selector)
    case "deletecollection" where isWhole && name.isEmpty:
      (method, place) = ("DELETE", target + "?dryRun=All&labelSelector=none%3Dnone")
    default: return nil
    }
    return PlainRequest(method: method, path: place, headers: headers)
  }

  // MARK: Reviews

  /// Returns the check as a SubjectAccessReview, in the version that an API server sends to its webhook, or in the
  /// current one.
  func review(of requester: TestUser, forWebhook: Bool) -> PlainRequest {
    func object(_ members: KeyValuePairs<String, String>) -> Value {
      var object = Value.Object()
      for (name, text) in members where !text.isEmpty {
        object[ByteString(name)] = .string(ByteString(text))
      }
      return .object(object)
    }
    var spec: Value.Object = ["user": .string(ByteString(requester.name))]
    spec[forWebhook ? "group" : "groups"] = .array(requester.groups.map { .string(ByteString($0)) })
    if let path {
      spec["nonResourceAttributes"] = object(["path": path, "verb": verb])
    } else {
      spec["resourceAttributes"] = object([
        "verb": verb, "group": group, "resource": resource, "subresource": subresource,
        "name": name, "namespace": namespace,
      ])
    }
    let version = forWebhook ? "v1beta1" : "v1"
    let review = Value.object([
      "apiVersion": .string("authorization.k8s.io/\(version)"), "kind": "SubjectAccessReview",
      "spec": .object(spec),
    ])
    return PlainRequest(
      method: "POST", path: "/apis/authorization.k8s.io/v1/subjectaccessreviews",
      headers: ["Authorization: Bearer \(TestServer.token)", "Content-Type: application/json"],
      body: String(decoding: review.json, as: UTF8.self))
  }

  // MARK: Keys

  /// Returns the stored resource type; nil if the check cannot be expressed on keys.
  /// - Parameter kinds: the kinds that are stored.
  func type(in kinds: ResourceTable) -> ResourceType? {
    guard path == nil, subresource.isEmpty, verb != "patch",
      let type = kinds.type(group: ByteString(group), plural: ByteString(resource)),
      type.isNamespaced || namespace.isEmpty
    else { return nil }
    return type
  }

  /// Returns whether an etcd client is authorized; nil if the check cannot be expressed on keys. It changes nothing.
  func isAllowed(_ client: WireClient, _ type: ResourceType) async throws -> Bool? {
    let isEverywhere = type.isNamespaced && namespace.isEmpty
    let place = type.prefix(namespace: namespace.isEmpty ? nil : ByteString(namespace))
    let end = Data(place.dropLast() + [UInt8(ascii: "0")])
    let key = Data(place + Array((name.isEmpty ? Self.nobody : name).utf8))
    switch verb {
    case "get" where !isEverywhere:
      return try await client.may("KV/Range", Etcdserverpb_RangeRequest.with { $0.key = key })
    case "list" where name.isEmpty:
      return try await client.may(
        "KV/Range",
        Etcdserverpb_RangeRequest.with {
          $0.key = Data(place)
          $0.rangeEnd = end
          $0.countOnly = true
        })
    case "watch" where name.isEmpty:
      return try await client.mayWatch(
        String(decoding: place, as: UTF8.self), String(decoding: end, as: UTF8.self))
    case "watch" where !isEverywhere:
      return try await client.mayWatch(String(decoding: key, as: UTF8.self))
    case "create" where name.isEmpty && !isEverywhere:
      return try await mayPut(client, key, object(type), at: 0)
    case "update" where !isEverywhere:
      return try await mayPut(client, key, object(type), at: .max)
    case "delete" where !isEverywhere: return try await mayDelete(client, key)
    case "deletecollection" where name.isEmpty:
      return try await mayDelete(client, Data(place), end)
    default: return nil
    }
  }

  /// Returns the object of the check, in its stored form.
  private func object(_ type: ResourceType) -> Data {
    var metadata: Value.Object = ["name": .string(ByteString(name.isEmpty ? Self.nobody : name))]
    if type.isNamespaced { metadata["namespace"] = .string(ByteString(namespace)) }
    return Data(
      Value.object([
        "apiVersion": .string(type.storageVersion), "kind": .string(type.kind),
        "metadata": .object(metadata),
      ]).json)
  }

  /// Sends a transaction whose condition fails. For a new key it fails because the key exists.
  private func mayPut(
    _ client: WireClient, _ key: Data, _ value: Data, at revision: Int64
  ) async throws -> Bool {
    try await client.may(
      "KV/Txn",
      Etcdserverpb_TxnRequest.with {
        $0.compare = [
          .with {
            $0.key = key
            $0.target = .mod
            $0.result = .equal
            $0.modRevision = revision
          }
        ]
        $0.success = [
          .with {
            $0.requestPut = .with {
              $0.key = key
              $0.value = value
            }
          }
        ]
      })
  }

  /// A transaction whose second branch never runs.
  private func mayDelete(
    _ client: WireClient, _ key: Data, _ end: Data = Data()
  ) async throws -> Bool {
    try await client.may(
      "KV/Txn",
      Etcdserverpb_TxnRequest.with {
        $0.failure = [
          .with {
            $0.requestDeleteRange = .with {
              $0.key = key
              $0.rangeEnd = end
            }
          }
        ]
      })
  }
}
