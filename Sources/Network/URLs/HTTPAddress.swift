internal import KeelsonDocuments
package import KeelsonHTTPTransport
internal import KeelsonPrimitives

/// An `http` or `https` URL.
package struct HTTPAddress: Hashable, Sendable {
  package var isSecure: Bool
  package var host: String
  package var port: Int
  package var userInfo: String?
  /// The path and query. A single slash is dropped.
  package var path: String

  package init?(_ text: String) {
    let url = SplitURL(ByteString(text))
    isSecure = url.scheme == "https"
    guard isSecure || url.scheme == "http", text.utf8.allSatisfy({ (0x21..<0x7f).contains($0) }),
      url.port == nil || url.portNumber != nil
    else { return nil }
    userInfo = url.userInfo.map { percentDecoded(String($0)[...]) }
    host = String(url.host.lowercased())
    port = url.portNumber ?? (isSecure ? 443 : 80)
    path = url.path == "/" ? "" : String(url.path)
    guard
      url.isBracketed
        ? IPAddress(ByteString(host)) != nil : !host.isEmpty && host.utf8.allSatisfy(isUnreserved)
    else { return nil }
  }

  package var endpoint: Endpoint { .tcp(host: host, port: port) }

  /// The `Host` header, which omits the default port.
  package var authority: String {
    (host.contains(":") ? "[\(host)]" : host) + (port == (isSecure ? 443 : 80) ? "" : ":\(port)")
  }

  package var isLoopback: Bool {
    host == "localhost" || IPAddress(ByteString(host))?.isLoopback == true
  }

  /// Returns the proxy that `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` select, by the rules of Go programs.
  package func proxy(in environment: [String: String]) throws(TransportError) -> HTTPProxy? {
    func variable(_ name: String) -> String? {
      [name, name.lowercased()].compactMap { environment[$0] }.first { !$0.isEmpty }
    }
    let name = isSecure ? "HTTPS_PROXY" : "HTTP_PROXY"
    guard let text = variable(name), !isLoopback else { return nil }
    let exceptions = (variable("NO_PROXY") ?? "").lowercased().split { $0 == "," || $0 == " " }
    if exceptions.contains(where: isExempt) { return nil }
    guard let proxy = HTTPProxy(url: text.contains("://") ? text : "http://" + text) else {
      throw TransportError(.connect, "\(name) must be \(HTTPProxy.urlSyntax)")
    }
    return proxy
  }

  private func isExempt(by entry: Substring) -> Bool {
    if entry == "*" || entry == host { return true }
    if let range = IPRange(ByteString(entry)) {
      return IPAddress(ByteString(host)).map { range.contains($0) } ?? false
    }
    let name = (entry.hasSuffix(":\(port)") ? entry.dropLast(":\(port)".count) : entry).drop {
      $0 == "*"
    }
    return name == host || host.hasSuffix(name.hasPrefix(".") ? name : "." + name)
  }
}

/// Whether a byte needs no percent-encoding (RFC 3986, section 2.3).
package func isUnreserved(_ byte: UInt8) -> Bool {
  isLetterOrDigit(byte) || "-._~".utf8.contains(byte)
}

package func percentEncoded(_ text: String, keepingSlashes: Bool = false) -> String {
  text.utf8.map { byte in
    isUnreserved(byte) || keepingSlashes && byte == UInt8(ascii: "/")
      ? String(Unicode.Scalar(byte))
      : (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
  }.joined()
}

/// Decodes `%XX` escapes, and keeps any other percent sign.
package func percentDecoded(_ text: Substring) -> String {
  String(decoding: ByteString(text)[...].decodingPercentEscapes().bytes, as: UTF8.self)
}
