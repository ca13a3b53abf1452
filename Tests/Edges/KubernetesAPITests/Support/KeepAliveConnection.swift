import Foundation
import ProcessHarness

/// An HTTP request, used to check whether its sender is authorized.
struct PlainRequest: Sendable {
  var method = "GET"
  var path: String
  var headers: [String] = []
  var body = ""

  /// The request as it is sent on a keep-alive connection.
  var text: String {
    (["\(method) \(path) HTTP/1.1"] + headers + ["Content-Length: \(body.utf8.count)", "", body])
      .joined(separator: "\r\n")
  }
}

/// One connection to a server of the test's own process, for many short requests one after the other.
struct KeepAliveConnection {
  private let connection: FileHandle
  private var buffer = Data()

  private init(port: Int) throws {
    let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    connection = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = in_port_t(port).bigEndian
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    let result = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
      }
    }
    guard result == 0 else { throw HarnessError("cannot connect: \(errno)") }
  }

  /// Sends requests, and returns the status and the body of each response.
  static func responses(
    to requests: [PlainRequest], port: Int
  ) async throws -> [(status: Int, body: String)] {
    // Blocking would starve the cooperative thread pool, which other tests share.
    try await withCheckedThrowingContinuation { continuation in
      Thread.detachNewThread {
        continuation.resume(
          with: Result {
            var conversation = try KeepAliveConnection(port: port)
            return try requests.map { try conversation.reply(to: $0) }
          })
      }
    }
  }

  private mutating func reply(to request: PlainRequest) throws -> (status: Int, body: String) {
    try connection.write(contentsOf: Data(request.text.utf8))
    let head = String(decoding: try read(through: "\r\n\r\n"), as: UTF8.self).lowercased()
    let status = Int(head.split(separator: " ").dropFirst().first ?? "") ?? 0
    var body = Data()
    if request.method != "HEAD" {
      if head.contains("transfer-encoding: chunked") {
        while true {
          let size = String(decoding: try read(through: "\r\n").dropLast(2), as: UTF8.self)
          guard let count = Int(size, radix: 16) else { throw HarnessError("a chunk of \(size)") }
          body += try read(count)
          _ = try read(2)
          if count == 0 { break }
        }
      } else if let length = head.firstMatch(of: /content-length: ([0-9]+)/) {
        body = try read(Int(length.1) ?? 0)
      }
    }
    return (status, String(decoding: body, as: UTF8.self))
  }

  private mutating func read(through end: String) throws -> Data {
    while true {
      if let range = buffer.firstRange(of: Data(end.utf8)) {
        return try read(range.upperBound - buffer.startIndex)
      }
      try receive()
    }
  }

  private mutating func read(_ count: Int) throws -> Data {
    while buffer.count < count { try receive() }
    defer { buffer = Data(buffer.dropFirst(count)) }
    return buffer.prefix(count)
  }

  private mutating func receive() throws {
    let some = connection.availableData
    if some.isEmpty { throw HarnessError("the server ended the connection") }
    buffer += some
  }
}
