internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The hooks of Helm and Argo CD. A rendered chart contains them all, whatever their events.
///
/// Sources: https://helm.sh/docs/topics/charts_hooks, and
/// https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves.
enum ReleaseHook {
  private static let annotations: [ByteString] = ["helm.sh/hook", "argocd.argoproj.io/hook"]

  /// The events of an installation or an upgrade, in lowercase.
  private static let applyEvents: Set<ByteString> = [
    "pre-install", "post-install", "pre-upgrade", "post-upgrade", "presync", "sync", "postsync",
  ]

  /// The events of a deletion, a rollback, a failure or a test, and Argo CD's mark for an object that
  /// it never applies. Old charts have the last two.
  private static let otherEvents: Set<ByteString> = [
    "pre-delete", "post-delete", "predelete", "postdelete", "pre-rollback", "post-rollback",
    "syncfail", "skip", "test", "test-success", "test-failure",
  ]

  /// Returns why an apply leaves an object out, if no installation or upgrade would create it.
  static func reasonToSkip(_ object: SourceNode) -> ByteString? {
    guard let written = object["metadata"]?["annotations"] else { return nil }
    for name in annotations {
      guard let text = written[name]?.string else { continue }
      let events = text.split { $0 == "," || $0 == " " || $0 == "\t" || $0 == "\n" }
        .map { ByteString($0) }
      guard !events.contains(where: { applyEvents.contains($0.lowercased()) }),
        let event = events.first(where: { otherEvents.contains($0.lowercased()) })
      else { continue }
      return "it is a \(event) hook (\(name)), which an apply does not run"
    }
    return nil
  }
}
