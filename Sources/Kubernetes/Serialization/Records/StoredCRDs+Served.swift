internal import APIMachinery
public import Documents
public import Kinds
public import Primitives

extension StoredCRDs {
  /// Returns the CRDs to serve, with their accepted names, oldest first. The order lets the older CRD win a name
  /// conflict that has not been detected yet.
  public static func served(_ stored: [(key: Bytes, value: StoredValue)]) -> [Value] {
    stored.compactMap { key, value -> Value? in
      // Clients can write `status.acceptedNames` too, so the accepted names are checked as well.
      guard let definition = value.object, problem(with: definition, at: key) == nil,
        let accepted = named(definition), problem(with: accepted, at: key) == nil
      else { return nil }
      return accepted
    }
    .map { ($0.text("metadata", "creationTimestamp"), $0.text("metadata", "name"), $0) }
    .sorted { ($0.0, $0.1) < ($1.0, $1.1) }
    .map(\.2)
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
