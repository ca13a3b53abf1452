public import KeelsonPrimitives

/// The timeline under which a store is archived.
///
/// It is the store's own, unless the store was started from an old disk image, and found the archive ahead of itself.
/// The key then holds both IDs, as `STORE ARCHIVE`. A restored copy has another timeline, and so ignores the key.
public enum ArchiveBranch {
  public static let key = Bytes("/keelson/archive/branch".utf8)

  public static func timeline(of store: TimelineID, value: Bytes?) -> TimelineID {
    let ids = String(decoding: value ?? [], as: UTF8.self).split(separator: " ").map {
      TimelineID(String($0))
    }
    return ids.count == 2 && ids[0] == store ? ids[1] ?? store : store
  }

  /// Returns a value for the key that starts a new timeline in the archive.
  public static func fork(of store: TimelineID) -> Bytes {
    Bytes("\(store) \(TimelineID(rawValue: .random(in: 1 ... .max)))".utf8)
  }
}
