public import KeelsonPrimitives

/// The keys that store the Kubernetes API's CA and token signing keys. Access to them allows impersonating any
/// Kubernetes user.
public enum RootKeys {
  public static let all = KeyRange.prefix(Bytes("/keelson/kubernetes/".utf8))
  /// The keys that hold secrets. The CA is written first, but is missing while an operator replaces it.
  public static let secrets = ["authority", "token-keys"].map { all.key + Bytes($0.utf8) }

  /// Which operations on the CA and token signing keys require root, regardless of other roles.
  public enum Protection: Sendable {
    case none
    /// Only root may write the keys. A client that stored a CA before the members did would know its private key.
    case writing
    case all

    /// Returns whether the request requires root at this protection level.
    func covers(_ demand: RequiredPermission) -> Bool {
      guard case .keys(let use, let keys) = demand else { return false }
      switch (self, use) {
      case (.all, _), (.writing, .write): return RootKeys.lie(in: keys)
      default: return false
      }
    }
  }

  /// Returns whether `keys` overlaps the protected prefix.
  public static func lie(in keys: KeyRange) -> Bool {
    if keys.isSingleKey { return all.contains(keys.key) }
    return all.contains(keys.key) || keys.contains(all.key)
  }
}
