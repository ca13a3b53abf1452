internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The variables that Argo CD expands in the `kustomize` settings of a source, but not in manifests.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/build-environment.
struct BuildEnvironment {
  private let values: [ByteString: ByteString]

  /// Stands for the commit, whose exact value no rule depends on.
  private static let revision: ByteString = "abcdef0123456789abcdef0123456789abcdef01"

  init(of application: ArgoApplication, named name: ByteString, _ source: ArgoSource) {
    values = [
      "ARGOCD_APP_NAME": name,
      "ARGOCD_APP_NAMESPACE": application.destination.namespace,
      "ARGOCD_APP_PROJECT_NAME": application.project,
      "ARGOCD_APP_REVISION": Self.revision,
      "ARGOCD_APP_REVISION_SHORT": ByteString(Self.revision.prefix(7)),
      "ARGOCD_APP_REVISION_SHORT_8": ByteString(Self.revision.prefix(8)),
      "ARGOCD_APP_SOURCE_PATH": source.path ?? "",
      "ARGOCD_APP_SOURCE_REPO_URL": source.repoURL,
      "ARGOCD_APP_SOURCE_TARGET_REVISION": source.revision,
    ]
  }

  /// Replaces `$NAME` and `${NAME}`. Any other variable is empty, and `$$` is a dollar sign.
  func expanded(_ entry: Value) -> Value {
    guard let text = entry.string else { return entry }
    var rest = Bytes(text.utf8)[...]
    var result = Bytes()

    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "$") else {
        result.append(byte)
        continue
      }
      let isBraced = rest.first == UInt8(ascii: "{")
      let name =
        isBraced
        ? rest.dropFirst().prefix { $0 != UInt8(ascii: "}") }
        : rest.prefix { isLetterOrDigit($0) || $0 == UInt8(ascii: "_") }
      if name.isEmpty, !isBraced {
        result.append(byte)
        if rest.first == byte { rest.removeFirst() }
      } else {
        result += (values[ByteString(decoding: name)] ?? "").utf8
        rest = rest.dropFirst(name.count + (isBraced ? 2 : 0))
      }
    }
    return .string(ByteString(decoding: result))
  }
}
