internal import APIMachinery
internal import AccessReview
internal import Authorization
internal import Documents
internal import KubernetesConnection
internal import Primitives
internal import URLs

/// Reads built-in kinds through the Kubernetes API, as far as the user may.
struct APIReviewSource: ReviewSource {
  let client: APIClient
  /// The time since 1970 whose state to read from the history, if any.
  var time: Duration?

  func list(_ type: ResourceType, in namespace: ByteString?, _ body: (ReviewedObject) -> Void)
    async throws -> ByteString?
  {
    guard let denial = try await pages(type, in: namespace, body) else { return nil }
    guard type.isNamespaced, namespace == nil else { return denial }

    // The user may still have the right in some namespaces.
    var names: Set = [ByteString(client.namespace ?? "default")]
    _ = try await pages(.namespaces, in: nil) {
      names.insert($0.value?.string("metadata", "name") ?? "")
    }
    var read: [ByteString] = []
    for name in names.sorted() where try await pages(type, in: name, body) == nil {
      read.append(name)
    }
    return read.isEmpty ? denial : "those outside \(read.joined(separator: ", "))"
  }

  /// Returns the message if the list is denied.
  private func pages(
    _ type: ResourceType, in namespace: ByteString?, _ body: (ReviewedObject) -> Void
  )
    async throws -> ByteString?
  {
    let apiVersion = type.apiVersion(type.versions[0])
    var path = APIClient.path(apiVersion, type.plural, in: namespace)
    var query = [("limit", "2000")]
    if type.isA(.secrets) {
      query.append(("fieldSelector", "type=kubernetes.io/service-account-token"))
    }
    if let (seconds, attoseconds) = time?.components {
      let at = Timestamp(seconds: seconds, nanoseconds: Int32(attoseconds / 1_000_000_000)).nanoText
      path = String(InspectionEndpoint.history.rawValue)
      query = [
        ("at", String(at)), ("resource", String(type.qualifiedName)),
        ("namespace", String(namespace ?? "")),
      ]
    }

    var token = ""
    repeat {
      let (status, page) = try await client.send("GET", path, query: query + [("continue", token)])
      if status == 403 || status == 404 { return page.string("message") }
      guard status == 200 else {
        throw Failure(.error, "\(type.plural): \(page.string("message")) (status \(status))")
      }
      for item in page.list("items") {
        let key = type.key(
          namespace: item[path: "metadata", "namespace"]?.string,
          name: item.string("metadata", "name"))
        body(.decoded(key: key, item))
      }
      token = String(page.string("metadata", "continue"))
    } while !token.isEmpty
    return nil
  }
}

extension APIClient {
  /// Returns the percent-encoded path of a collection.
  static func path(_ apiVersion: ByteString, _ plural: ByteString, in namespace: ByteString?)
    -> String
  {
    let (group, version) = ResourceTable.groupAndVersion(apiVersion)
    let parts: [ByteString] =
      (group.isEmpty ? ["api", version] : ["apis", group, version])
      + (namespace.map { ["namespaces", $0] } ?? [])
    return (parts + [plural]).map { "/" + percentEncoded(String($0)) }.joined()
  }
}
