import Glibc
import Synchronization

/// Hands out loopback ports that nothing listens on.
public enum LoopbackPorts {
  /// This process's ports. They are below the range that the kernel gives to outgoing connections, so that a server which
  /// restarts finds its port free.
  private static let range: Range<Int> = {
    let (first, blocks, size) = (11_000, 20, 1_000)
    guard let block = (0..<blocks).first(where: claim) else {
      fatalError("\(blocks) other test processes hold all ports")
    }
    return first + block * size..<first + (block + 1) * size
  }()
  private static let position = Mutex(0)

  /// A port that is free, and that no other test gets until all ports of this process have been handed out.
  public static func next() -> Int { next(consecutive: 1) }

  /// The first of `count` such ports in a row.
  public static func next(consecutive count: Int) -> Int {
    position.withLock { position in
      for _ in range {
        if position + count > range.count { position = 0 }
        let first = range.lowerBound + position
        position += count
        if (first..<first + count).allSatisfy({ isFree(UInt16($0)) }) { return first }
      }
      fatalError("no port of \(range) is free")
    }
  }

  /// Reserves a block by binding an abstract socket, which the kernel releases when this process exits.
  private static func claim(_ block: Int) -> Bool {
    let descriptor = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) {
      $0.copyBytes(from: Array("\0keelson-test-ports-\(block)".utf8))
    }
    let isBound = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size)) == 0
      }
    }
    if !isBound { close(descriptor) }
    return isBound
  }

  private static func isFree(_ port: UInt16) -> Bool {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { close(descriptor) }
    var yes: Int32 = 1
    setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    return withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
  }
}
