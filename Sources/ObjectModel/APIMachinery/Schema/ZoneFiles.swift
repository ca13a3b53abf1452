internal import KeelsonDescriptors
public import KeelsonPrimitives
internal import Synchronization

/// Reads the system's time zone database for CEL's timestamp functions.
public enum ZoneFiles {
  private static let folder = "/usr/share/zoneinfo/"
  /// The size limit of a zone file, which is normally at most 4 KiB. A larger file is ignored.
  private static let bytesMax = 65_536
  /// The cached zone files by name. Only the names in `TimeZones` are cached, which bounds the size.
  private static let files = Mutex<[ByteString: [UInt8]]>([:])

  /// Returns a zone's TZif file (RFC 9636); nil if the zone is unknown or the database is not installed.
  public static func file(of name: ByteString) -> [UInt8]? {
    // Accepting only known names prevents path traversal.
    guard TimeZones.contains(name) else { return nil }
    if let cached = files.withLock({ $0[name] }) { return cached }
    guard let file = Descriptor.contents(of: String(folder + name), bytesMax: bytesMax),
      !file.isEmpty
    else { return nil }
    files.withLock { $0[name] = file }
    return file
  }
}
