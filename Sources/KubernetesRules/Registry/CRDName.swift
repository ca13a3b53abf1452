package import KeelsonDocuments
internal import KeelsonKinds
package import KeelsonPrimitives
package import KeelsonSerialization

/// A name that only one CRD of an API group can have.
package struct CRDName: Hashable, Sendable {
  var group: ByteString
  package var text: ByteString
  /// Kinds do not conflict with the names of resources.
  var isKind: Bool

  /// Returns a stored CRD if it can hold names, which it does even while it is not served.
  package static func holder(_ stored: StoredValue, at key: Bytes) -> Value? {
    stored.object.flatMap { StoredCRDs.problem(with: $0, at: key) == nil ? $0 : nil }
  }

  package static func requested(by crd: Value) -> [CRDName] {
    all(in: crd[path: "spec", "names"], of: crd)
  }

  package static func accepted(for crd: Value) -> [CRDName] {
    all(in: crd[path: "status", "acceptedNames"], of: crd)
  }

  /// Returns the accepted kind and plural. A CRD that loses one of them is not served.
  package static func essential(for crd: Value) -> [CRDName] {
    let names = crd[path: "status", "acceptedNames"] ?? .emptyObject
    return accepted(for: crd).filter { $0.text == names.string($0.isKind ? "kind" : "plural") }
  }

  /// Returns the CRDs whose kind or plural the controller may give to another, with that one's name.
  package static func rivals(among crds: [Value]) -> [ByteString: ByteString] {
    var holders: [CRDName: [Int]] = [:]
    for (index, crd) in crds.enumerated() {
      for name in accepted(for: crd) { holders[name, default: []].append(index) }
    }

    var rivals: [ByteString: ByteString] = [:]
    for (index, crd) in crds.enumerated() {
      let others = essential(for: crd).flatMap { holders[$0] ?? [] }.filter { $0 != index }
      let creation = crd.string("metadata", "creationTimestamp")
      let rival = others.map { crds[$0] }.first {
        $0.string("metadata", "creationTimestamp") <= creation
      }
      rivals[crd.string("metadata", "name")] = rival?.string("metadata", "name")
    }
    return rivals
  }

  /// Returns the names in a CRD's `names` or `acceptedNames`, or in a part of them.
  package static func all(in names: Value?, of crd: Value) -> [CRDName] {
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
