package import KeelsonDocuments
package import KeelsonPrimitives

/// A name that only one CRD of an API group can have.
package struct CRDName: Hashable, Sendable {
  var group: ByteString
  package var text: ByteString
  /// Kinds do not conflict with the names of resources.
  var isKind: Bool

  package static func requested(by crd: Value) -> [CRDName] {
    all(in: crd[path: "spec", "names"], of: crd)
  }

  package static func accepted(for crd: Value) -> [CRDName] {
    all(in: crd[path: "status", "acceptedNames"], of: crd)
  }

  /// Returns the CRDs that share their kind and creation time with a later one in the list, and that
  /// one's name. Only the controller can tell which of the two came first.
  package static func undecidedKinds(among crds: [Value]) -> [ByteString: ByteString] {
    let claims = Dictionary(grouping: crds) {
      [
        $0.string("spec", "group"), $0.string("spec", "names", "kind"),
        $0.string("metadata", "creationTimestamp"),
      ]
    }
    var rivals: [ByteString: ByteString] = [:]
    for group in claims.values where group.count > 1 {
      rivals[group[0].string("metadata", "name")] = group[1].string("metadata", "name")
    }
    return rivals
  }

  private static func all(in names: Value?, of crd: Value) -> [CRDName] {
    guard let names else { return [] }
    let group = crd.string("spec", "group")
    func named(_ texts: [ByteString], isKind: Bool) -> [CRDName] {
      texts.filter { !$0.isEmpty }.map { CRDName(group: group, text: $0, isKind: isKind) }
    }

    let shortNames = names.list("shortNames").compactMap(\.string)
    return named([names.string("plural"), names.string("singular")] + shortNames, isKind: false)
      + named([names.string("kind"), names.string("listKind")], isKind: true)
  }
}
