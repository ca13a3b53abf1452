internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The variables that Argo CD expands in the `kustomize` settings of a source, but not in manifests.
///
/// Source: https://argo-cd.readthedocs.io/en/stable/user-guide/build-environment.
struct BuildEnvironment {
  private let values: [ByteString: ByteString]

  /// Stands for the commit, whose exact value no rule depends on.
  private static let revision: ByteString = "abcdef0123456789abcdef0123456789abcdef01"

  init(of sync: Sync) {
    values = [
      "ARGOCD_APP_NAME": sync.name,
      "ARGOCD_APP_NAMESPACE": sync.defaultNamespace?.string ?? "",
      "ARGOCD_APP_PROJECT_NAME": sync.object.value.string("spec", "project"),
      "ARGOCD_APP_REVISION": Self.revision,
      "ARGOCD_APP_REVISION_SHORT": ByteString(Self.revision.prefix(7)),
      "ARGOCD_APP_REVISION_SHORT_8": ByteString(Self.revision.prefix(8)),
      "ARGOCD_APP_SOURCE_PATH": sync.spec.string("path"),
      "ARGOCD_APP_SOURCE_REPO_URL": sync.spec.string("repoURL"),
      "ARGOCD_APP_SOURCE_TARGET_REVISION": sync.spec.string("targetRevision"),
    ]
  }

  func expanded(_ settings: Value) -> Value {
    var fields: [ByteString] = ["images", "commonLabels"]
    if settings["commonAnnotationsEnvsubst"] == true { fields.append("commonAnnotations") }

    var settings = settings
    for field in fields {
      if let entries = settings[field]?.elements {
        settings = settings.with(field, .array(entries.map(expanded(entry:))))
      }
      for member in settings[field]?.object?.members ?? [] {
        settings = settings.with(path: [field, member.name], expanded(entry: member.value))
      }
    }
    return settings
  }

  /// Replaces `$NAME` and `${NAME}`. Any other variable is empty, and `$$` is a dollar sign.
  private func expanded(entry: Value) -> Value {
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
