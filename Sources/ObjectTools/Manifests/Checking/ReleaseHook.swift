internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The hooks of Helm and Argo CD. A rendered chart contains them all, whatever their events.
///
/// Sources: https://helm.sh/docs/topics/charts_hooks, and
/// https://argo-cd.readthedocs.io/en/stable/user-guide/sync-waves.
struct ReleaseHook {
  /// The hook's events, in lowercase.
  private let events: Set<ByteString>
  /// Whether the object runs once, so that only its creation has an effect.
  let isTask: Bool

  static let annotations: [ByteString] = ["helm.sh/hook", "argocd.argoproj.io/hook"]

  private static let installEvents: Set<ByteString> = ["pre-install", "post-install"]
  private static let upgradeEvents: Set<ByteString> = ["pre-upgrade", "post-upgrade"]
  /// Argo CD does not tell an installation from an upgrade.
  private static let syncEvents: Set<ByteString> = ["presync", "sync", "postsync"]
  static let applyEvents = installEvents.union(upgradeEvents).union(syncEvents)

  /// The events of a deletion, a rollback, a failure or a test, and Argo CD's mark for an object that
  /// it never applies. Old charts have the last two.
  private static let otherEvents: Set<ByteString> = [
    "pre-delete", "post-delete", "predelete", "postdelete", "pre-rollback", "post-rollback",
    "syncfail", "skip", "test", "test-success", "test-failure",
  ]

  /// Returns nil unless the object is a hook for installations or upgrades.
  init?(_ object: Value) {
    guard let written = object[path: "metadata", "annotations"] else { return nil }
    events = Set(Self.annotations.flatMap { written.string($0).lowercased().listedOptions })
    if events.isDisjoint(with: Self.applyEvents) { return nil }
    isTask = object["kind"] == "Job" || object["kind"] == "Pod"
  }

  var runsAtInstallation: Bool { has(Self.installEvents) || has(Self.syncEvents) }
  var runsAtUpgrade: Bool { has(Self.upgradeEvents) || has(Self.syncEvents) }

  /// Whether the object stays when it has left the input, as a generated password must. Tasks of
  /// upgrades often have the version in their names, and would pile up.
  var outlivesInput: Bool { has(Self.installEvents) && !(isTask && runsAtUpgrade) }

  private func has(_ some: Set<ByteString>) -> Bool { !events.isDisjoint(with: some) }

  /// Returns why an apply leaves an object out, if no installation or upgrade would create it.
  static func reasonToSkip(_ object: SourceNode) -> ByteString? {
    guard let written = object["metadata"]?["annotations"] else { return nil }
    for name in annotations {
      guard let text = written[name]?.string else { continue }
      let events = text.listedOptions
      guard !events.contains(where: { applyEvents.contains($0.lowercased()) }),
        let event = events.first(where: { otherEvents.contains($0.lowercased()) })
      else { continue }
      return "it is a \(event) hook (\(name)), which an apply does not run"
    }
    return nil
  }
}

extension ByteString {
  /// The elements of an annotation's value, which commas or white space separate.
  var listedOptions: [ByteString] {
    split { $0 == "," || $0 == " " || $0 == "\t" || $0 == "\n" }.map { ByteString($0) }
  }
}
