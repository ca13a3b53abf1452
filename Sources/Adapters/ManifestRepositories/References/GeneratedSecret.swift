internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The Secret that a well-known operator creates for one of its custom resources.
struct GeneratedSecret {
  let name: ObjectName
  /// Nil if the resource does not list all keys.
  private(set) var keys: [ByteString]?

  /// The field with the Secret's name, by kind. Without it, the Secret has the resource's name.
  private static let nameFields: [ByteString: [ByteString]] = [
    "Certificate": ["spec", "secretName"],
    "ClusterExternalSecret": ["spec", "externalSecretSpec", "target", "name"],
    "ExternalSecret": ["spec", "target", "name"],
    "OnePasswordItem": ["metadata", "name"],
    "SealedSecret": ["spec", "template", "metadata", "name"],
    "VaultStaticSecret": ["spec", "destination", "name"],
  ]

  init?(for object: Value) {
    let kind = object.string("kind")
    guard let field = Self.nameFields[kind] else { return nil }
    let namespace = kind.hasPrefix("Cluster") ? "" : object.string("metadata", "namespace")
    name = ObjectName(
      "Secret", object.value(at: field)?.string ?? object.string("metadata", "name"), in: namespace)

    let spec = object["spec"] ?? .null
    if kind == "ExternalSecret" {
      keys = Self.keys(ofExternalSecret: spec)
    } else if kind == "SealedSecret" {
      keys = Self.keys(of: spec["encryptedData"]) + Self.keys(of: spec[path: "template", "data"])
    }
  }

  private static func keys(ofExternalSecret spec: Value) -> [ByteString]? {
    let template = spec[path: "target", "template"] ?? .null
    let addsToOthers = spec[path: "target", "creationPolicy"] == "Merge"
    if addsToOthers || !template.list("templateFrom").isEmpty { return nil }

    let templated = keys(of: template["data"])
    if templated.contains(where: { $0.contains("{{") }) { return nil }
    if !templated.isEmpty, template["mergePolicy"] != "Merge" { return templated }
    guard spec.list("dataFrom").isEmpty else { return nil }
    return templated + spec.list("data").map { $0.string("secretKey") }
  }

  private static func keys(of map: Value?) -> [ByteString] {
    map?.object?.members.map(\.name) ?? []
  }
}
