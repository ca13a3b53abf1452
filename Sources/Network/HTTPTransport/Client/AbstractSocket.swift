internal import Glibc
internal import NIOCore

/// Linux's abstract Unix sockets, which Go programs write as `@name`.
///
/// The length of the address is part of such a name, and SwiftNIO always passes the greatest length.
enum AbstractSocket {
  /// Returns a connected socket, which the caller must close. It does not block.
  static func connect(to path: String) throws -> CInt {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    let name = [0] + path.utf8.dropFirst()
    guard name.count <= MemoryLayout.size(ofValue: address.sun_path) else {
      throw IOError(errnoCode: ENAMETOOLONG, reason: "connect")
    }
    unsafe withUnsafeMutableBytes(of: &address.sun_path) { unsafe $0.copyBytes(from: name) }
    let length = socklen_t(MemoryLayout<sa_family_t>.size + name.count)

    let kind = SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue
    let descriptor = socket(AF_UNIX, CInt(kind), 0)
    guard descriptor >= 0 else { throw IOError(errnoCode: errno, reason: "socket") }

    let result = unsafe withUnsafePointer(to: &address) { pointer in
      unsafe pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        unsafe Glibc.connect(descriptor, $0, length)
      }
    }
    guard result == 0 else {
      let error = IOError(errnoCode: errno, reason: "connect")
      close(descriptor)
      throw error
    }
    return descriptor
  }
}
