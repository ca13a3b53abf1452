public import KeelsonDocuments
public import KeelsonKinds
public import KeelsonPrimitives

extension StoredCRDs {
  /// Returns the CRDs to serve, with their accepted names, oldest first. The order lets the older CRD win a name
  /// conflict that has not been detected yet.
  public static func served(_ stored: [(key: Bytes, value: StoredValue)]) -> [Value] {
    stored.compactMap { served($0.value, at: $0.key) }
      .map { (rank(of: $0), $0) }.sorted { $0.0 < $1.0 }.map(\.1)
  }

  /// Returns a stored CRD with its accepted names; nil if it must not be served.
  public static func served(_ stored: StoredValue, at key: Bytes) -> Value? {
    // Clients can write `status.acceptedNames` too, so the accepted names are checked as well.
    guard let crd = stored.object, problem(with: crd, at: key) == nil,
      let accepted = named(crd), problem(with: accepted, at: key) == nil
    else { return nil }
    return accepted
  }

  /// Returns the key by which CRDs sort oldest first.
  public static func rank(of crd: Value) -> ByteString {
    crd.string("metadata", "creationTimestamp") + " " + crd.string("metadata", "name")
  }

  /// Returns the CRD with `spec.names` replaced by its accepted names, or nil if its kind or plural was rejected.
  private static func named(_ definition: Value) -> Value? {
    let names = definition[path: "status", "acceptedNames"]
    if Value.isMissing(names?["kind"]) || Value.isMissing(names?["plural"]) {
      let isRefused = definition.list("status", "conditions").contains {
        $0["type"] == "NamesAccepted" && $0["status"] == "False"
      }
      return isRefused ? nil : definition
    }
    guard case .object(var object) = definition, case .object(var spec)? = object["spec"] else {
      return nil
    }
    spec["names"] = names
    object["spec"] = .object(spec)
    return .object(object)
  }
}
