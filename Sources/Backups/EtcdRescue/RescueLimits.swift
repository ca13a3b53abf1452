/// The limits of `keelsonctl rescue`. Past one of them, it writes nothing.
public enum RescueLimits {
  /// The number of data directories.
  public static let rescuedMembers = 9
  /// The number of different keys in all files, including deleted ones. Each takes about 400 bytes of memory.
  public static let rescuedKeys = 8_000_000
  /// The number of entries in one member's log.
  public static let rescuedEntries = 20_000_000
  /// How many keys the deletions of ranges in the log may have to look at, in total.
  public static let rangeDeletionSteps = 1_000_000_000

  /// A clock before 2001 has not been set.
  static let plausibleMicroseconds: Int64 = 1_000_000_000_000_000
  /// How far the result's revision is above the last one that is known, if the clock is of no use.
  /// etcd's manual advises the same.
  static let revisionBump: Int64 = 1_000_000_000
  /// A higher revision is damage.
  static let revisionMax: Int64 = 1 << 60
  /// The time to live of a lease whose own is lost. It is that of Events.
  static let leaseSeconds: Int64 = 3_600
}
