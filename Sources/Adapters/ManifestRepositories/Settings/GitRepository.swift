internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The settings of a Flux GitRepository that decide which files a Kustomization sees.
///
/// Source: https://fluxcd.io/flux/components/source/gitrepositories.
struct GitRepository {
  let url: ByteString
  let ignore: ByteString
  /// The only folders that are checked out; empty for all.
  let sparseFolders: [[Substring]]
  /// The folders at which other repositories are mounted.
  let includedFolders: [[Substring]]
  /// The fields that may change its files, and that are not evaluated.
  let unmodelled: [ByteString]

  init(_ object: Value) {
    var spec = Fields(object["spec"], at: "spec")
    // These say when and how Flux fetches. The checkout stands for whichever commit `ref` names.
    spec.ignore(
      "interval", "timeout", "suspend", "ref", "secretRef", "proxySecretRef", "provider",
      "serviceAccountName", "verify", "recurseSubmodules", "gitImplementation", "accessFrom")

    url = Sync.normalized(url: spec.string("url"))
    ignore = spec.string("ignore")
    sparseFolders = spec.strings("sparseCheckout").map { Paths.steps(of: String($0)) }
    includedFolders = spec.list("include").map {
      Paths.steps(of: String($0.string("toPath", or: $0.string("repository", "name"))))
    }
    unmodelled = spec.unread
  }
}
