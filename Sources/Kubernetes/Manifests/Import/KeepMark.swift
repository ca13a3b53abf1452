internal import Documents
internal import Primitives

/// The annotations with which users protect an object from pruning: Keelson's own, and those of
/// Helm, Flux, Argo CD and kapp.
enum KeepMark {
  private static let own = "keelson.dev/keep"
  /// Flux also accepts it as a label.
  private static let flux = "kustomize.toolkit.fluxcd.io/prune"

  /// The other tools' annotations, with the lowercase values that keep an object.
  private static let others: [(name: ByteString, values: [ByteString])] = [
    ("helm.sh/resource-policy", ["keep"]),
    (flux, ["disabled"]),
    // A prune has no step at which a user could confirm the deletion of one object.
    (
      "argocd.argoproj.io/sync-options",
      ["prune=false", "prune=confirm", "delete=false", "delete=confirm"]
    ),
    ("kapp.k14s.io/delete-strategy", ["orphan"]),
  ]

  /// Returns the name of the annotation or label that keeps an object, if it has one.
  static func name(on object: Value) -> ByteString? {
    let metadata = object["metadata"] ?? .emptyObject
    // A misspelled "true" must not lose data.
    if let value = metadata[path: "annotations", own], value != "false" { return own }
    if metadata.string("labels", flux).lowercased() == "disabled" { return flux }

    return others.first { name, values in
      let options = metadata.string("annotations", name).lowercased()
        .split { $0 == "," || $0 == " " || $0 == "\n" }
      return options.contains { values.contains(ByteString($0)) }
    }?.name
  }
}
