internal import Documents
internal import Primitives

struct ServiceAccountStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/ServiceAccount"] }
  var returnsDeletedObject: Bool { true }

  /// Keeps only the names in `secrets`, because the Secrets must be in the same namespace.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    guard let secrets = object["secrets"]?.elements else { return }
    object["secrets"] = .array(secrets.map { Value.emptyObject.with("name", $0["name"]) })
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    prepareForCreate(&object, now: now)
  }

  func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    let name = "kubernetes.io/enforce-mountable-secrets"
    guard object.annotation(named: name) != nil, old?.annotation(named: name) == nil else {
      return []
    }
    return [
      "metadata.annotations[\(name)]: deprecated in v1.32+; prefer separate namespaces to isolate "
        + "access to mounted secrets"
    ]
  }
}
