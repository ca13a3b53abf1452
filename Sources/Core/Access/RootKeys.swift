public import Primitives

/// Keys under which members keep what makes anybody any user of their Kubernetes API: its authority, and the keys of tokens.
public enum RootKeys {
  /// What they begin with.
  public static let all = KeyRange.prefix(Bytes("/keelson/kubernetes/".utf8))
  /// The keys that hold secrets. The CA is written first, but is missing while an operator replaces it.
  public static let secrets = ["authority", "token-keys"].map { all.key + Bytes($0.utf8) }

  /// For what they take root, whatever roles allow.
  public enum Protection: Sendable {
    /// For nothing.
    case none
    /// For writing one: whoever put an authority there before members look for theirs would have its key.
    case writing
    /// For everything.
    case all

    /// Whether a demand takes root for that.
    func covers(_ demand: RequiredPermission) -> Bool {
      guard case .keys(let use, let keys) = demand else { return false }
      switch (self, use) {
      case (.all, _), (.writing, .write): return RootKeys.lie(in: keys)
      default: return false
      }
    }
  }

  /// Whether some of them lie in a range.
  public static func lie(in keys: KeyRange) -> Bool {
    if keys.isSingleKey { return all.contains(keys.key) }
    return all.contains(keys.key) || keys.contains(all.key)
  }
}
