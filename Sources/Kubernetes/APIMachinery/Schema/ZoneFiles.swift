internal import Glibc
public import Primitives
internal import Synchronization

/// Reads the system's time zone database for CEL's timestamp functions.
public enum ZoneFiles {
  private static let folder = "/usr/share/zoneinfo/"
  /// The size limit of a zone file, which is normally at most 4 KiB. A file that reaches the limit is ignored.
  private static let bytesMax = 65_536
  /// The cached zone files by name. Only the names in `TimeZones` are cached, which bounds the size.
  private static let files = Mutex<[ByteString: [UInt8]]>([:])

  /// Returns a zone's TZif file (RFC 9636); nil if the zone is unknown or the database is not installed.
  public static func file(of name: ByteString) -> [UInt8]? {
    // Accepting only known names prevents path traversal.
    guard TimeZones.contains(name) else { return nil }
    if let cached = files.withLock({ $0[name] }) { return cached }
    guard let file = read(folder + name) else { return nil }
    files.withLock { $0[name] = file }
    return file
  }

  private static func read(_ path: ByteString) -> [UInt8]? {
    let descriptor = unsafe open(String(path), O_RDONLY | O_CLOEXEC | O_NONBLOCK)
    guard descriptor >= 0 else { return nil }
    defer { _ = close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: bytesMax)
    let count = unsafe bytes.withUnsafeMutableBytes {
      unsafe Glibc.read(descriptor, $0.baseAddress, $0.count)
    }
    guard count > 0, count < bytesMax else { return nil }
    return Array(bytes[..<count])
  }
}
