import Foundation

/// A blocking TCP connection on loopback, for behaviour that no client library would produce.
public final class RawSocket: Sendable {
  public let descriptor: Int32

  /// - Parameter receiveBuffer: the size of the kernel's receive buffer; nil for the default.
  public init(port: Int, receiveBuffer: Int32? = nil) throws {
    descriptor = try Self.connect(port: port, receiveBuffer: receiveBuffer)
    // The test fails if expected data does not arrive within this timeout.
    var timeout = timeval(tv_sec: 60, tv_usec: 0)
    setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, socklen_t(MemoryLayout<timeval>.size))
  }

  deinit { close(descriptor) }

  /// Returns a connected descriptor without a timeout, which the caller must close.
  public static func connect(port: Int, receiveBuffer: Int32? = nil) throws -> Int32 {
    try loopbackSocket(port: port) { descriptor, address, length in
      if var receiveBuffer {
        setsockopt(
          descriptor, SOL_SOCKET, SO_RCVBUF, &receiveBuffer, socklen_t(MemoryLayout<Int32>.size))
      }
      return Glibc.connect(descriptor, address, length) == 0
    }.descriptor
  }

  /// Sends a string. Bytes that the peer does not accept are dropped.
  public func write(_ text: String) { write(Array(text.utf8)) }

  /// Sends bytes. Those that the peer does not accept are dropped.
  public func write(_ bytes: [UInt8]) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes {
        send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
      }
      if count <= 0 { return }
      rest = rest.dropFirst(count)
    }
  }

  /// Half-closes the connection.
  public func endWriting() { shutdown(descriptor, Int32(SHUT_WR)) }

  /// Reads once. The result is empty if the peer has closed, and nil if nothing arrives in time.
  private func receive(countMax: Int = 65_536, flags: Int = 0) -> [UInt8]? {
    var buffer = [UInt8](repeating: 0, count: countMax)
    let count = recv(descriptor, &buffer, countMax, Int32(flags))
    if count < 0 { return errno == EAGAIN ? nil : [] }
    return Array(buffer[..<count])
  }

  /// Reads once. Returns nil if the peer has closed, or nothing arrives in time.
  public func read() -> [UInt8]? { receive().flatMap { $0.isEmpty ? nil : $0 } }

  /// Reads `count` bytes; fewer if the peer closes, or nothing arrives in time.
  public func read(count: Int) -> [UInt8] {
    var received: [UInt8] = []
    while received.count < count, let part = receive(countMax: min(65_536, count - received.count)),
      !part.isEmpty
    {
      received += part
    }
    return received
  }

  /// Reads until the peer closes.
  public func readToEnd() -> [UInt8] { read(count: .max) }

  /// Reads until `text` has arrived, or the peer closes; nil if neither happens in time.
  public func readText(until text: String? = nil) -> String? {
    var received: [UInt8] = []
    while let part = receive() {
      received += part
      let soFar = String(decoding: received, as: UTF8.self)
      if part.isEmpty || text.map({ soFar.contains($0) }) == true { return soFar }
    }
    return nil
  }

  /// Whether the peer has closed, as far as is known now.
  public var isClosed: Bool { skipToEnd(flags: MSG_DONTWAIT) }

  /// Whether the peer closes in time.
  public func waitForEnd() -> Bool { skipToEnd(flags: 0) }

  private func skipToEnd(flags: Int) -> Bool {
    while let part = receive(flags: flags) { if part.isEmpty { return true } }
    return false
  }
}

/// A TCP socket that listens on a free loopback port. Unless a test accepts them, its connections get no response.
public final class RawListener: Sendable {
  public let descriptor: Int32
  public let port: Int

  public init() throws {
    (descriptor, port) = try loopbackSocket(port: 0) { descriptor, address, length in
      var length = length
      return bind(descriptor, address, length) == 0 && listen(descriptor, 64) == 0
        && getsockname(descriptor, address, &length) == 0
    }
  }

  deinit { close(descriptor) }
}

/// Creates a TCP socket, and lets `setUp` connect or bind it. Returns it with the port that the address has afterwards.
private func loopbackSocket(
  port: Int, _ setUp: (Int32, UnsafeMutablePointer<sockaddr>, socklen_t) -> Bool
) throws -> (descriptor: Int32, port: Int) {
  let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
  var address = sockaddr_in()
  address.sin_family = sa_family_t(AF_INET)
  address.sin_port = UInt16(port).bigEndian
  address.sin_addr.s_addr = inet_addr("127.0.0.1")
  let hasSucceeded = withUnsafeMutablePointer(to: &address) {
    $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
      setUp(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
    }
  }
  guard hasSucceeded else {
    defer { close(descriptor) }
    throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO)
  }
  return (descriptor, Int(UInt16(bigEndian: address.sin_port)))
}
