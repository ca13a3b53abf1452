import Foundation

/// An IPv4 TCP socket, as listed in `/proc/net/tcp`.
struct TCPSocket {
  let localPort: Int?
  let remotePort: Int?
  /// Bytes that have arrived and that the owner has not read.
  let unreadBytes: Int
  let inode: String

  static func all() throws -> [TCPSocket] {
    // The kernel returns a page for each read, and Foundation takes a short read for the end of the file.
    let file = try FileHandle(forReadingFrom: URL(filePath: "/proc/net/tcp"))
    defer { try? file.close() }
    var table: [UInt8] = []
    var page = [UInt8](repeating: 0, count: 65_536)
    while case let count = read(file.fileDescriptor, &page, page.count), count > 0 {
      table += page[..<count]
    }
    return table.split(separator: 10).dropFirst().map { line in
      let fields = line.split(separator: 32, maxSplits: 10)
      // Addresses are "HOST:PORT" and the queues are "SEND:RECEIVE", in hexadecimal.
      func second(_ index: Int) -> Int? {
        let digits = fields[index].drop { $0 != UInt8(ascii: ":") }.dropFirst()
        return Int(String(decoding: digits, as: UTF8.self), radix: 16)
      }
      return TCPSocket(
        localPort: second(1), remotePort: second(2), unreadBytes: second(4) ?? 0,
        inode: String(decoding: fields[9], as: UTF8.self))
    }
  }

  /// The sockets for which this process has a descriptor.
  static func own() throws -> [TCPSocket] {
    let files = FileManager.default
    let targets = Set(
      try files.contentsOfDirectory(atPath: "/proc/self/fd").compactMap {
        try? files.destinationOfSymbolicLink(atPath: "/proc/self/fd/" + $0)
      })
    return try all().filter { targets.contains("socket:[\($0.inode)]") }
  }
}
