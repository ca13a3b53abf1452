package import KeelsonPrimitives

extension Rescue {
  /// The keys that the user wants although they are doubtful.
  package struct Wishes {
    /// Whether to keep what may have been deleted, apart from bindings and credentials.
    package var keepsDoubtful = false
    /// Keys, and prefixes that end with a slash.
    package var keys: [Bytes] = []

    package init() {}

    func includes(_ key: Bytes, _ doubt: RescueDoubt) -> Bool {
      if keepsDoubtful, doubt == .mayBeDeleted, !RescuedObject.grantsAccess(key) { return true }
      return keys.contains { Self.selects($0, key, doubt) }
    }

    static func selects(_ wish: Bytes, _ key: Bytes, _ doubt: RescueDoubt) -> Bool {
      wish == key
        || doubt == .mayBeDeleted && wish.last == UInt8(ascii: "/") && key.starts(with: wish)
    }
  }
}
