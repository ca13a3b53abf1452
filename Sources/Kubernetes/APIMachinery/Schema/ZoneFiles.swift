internal import Glibc
internal import Synchronization

/// The system's time zone database, for rules that ask what time it is somewhere.
public enum ZoneFiles {
  private static let folder = "/usr/share/zoneinfo/"
  /// The longest file has some 4 KiB. Beyond: it is none.
  private static let bytesMax = 65_536
  /// By name; there are no more than `TimeZones` knows.
  private static let files = Mutex<[String: [UInt8]]>([:])

  /// The file of a zone (RFC 9636); nil if there is no such zone, or no database.
  public static func file(of name: String) -> [UInt8]? {
    // Nothing else is a part of a path.
    guard TimeZones.contains(name) else { return nil }
    if let cached = files.withLock({ $0[name] }) { return cached }
    guard let file = read(folder + name) else { return nil }
    files.withLock { $0[name] = file }
    return file
  }

  private static func read(_ path: String) -> [UInt8]? {
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK)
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
