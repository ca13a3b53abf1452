internal import KeelsonDocuments
package import KeelsonHTTPTransport
internal import KeelsonPrimitives

extension HTTPProxy {
  /// The URLs of proxies, for error messages. They must not quote a URL, which may have a password.
  package static let urlSyntax = "an http, https or socks5 URL"

  private static let socksPort = 1_080

  /// Parses a proxy's URL, which may have a user and a password.
  package init?(url text: String) {
    let url = SplitURL(ByteString(text))
    let isSOCKS = url.scheme == "socks5" || url.scheme == "socks5h"
    guard var address = HTTPAddress(isSOCKS ? "http://" + String(url.afterScheme) : text) else {
      return nil
    }
    let login = url.userInfo.map { userInfo in
      let parts = String(userInfo).split(
        separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      return (
        user: percentDecoded(parts[0]), password: percentDecoded(parts.dropFirst().first ?? "")
      )
    }

    guard isSOCKS else {
      let pair = login.map { Bytes("\($0.user):\($0.password)".utf8) }
      self.init(address.endpoint, authorization: pair.map { "Basic " + Base64.encoded($0) })
      scheme = address.isSecure ? .https : .http
      return
    }
    address.port = url.portNumber ?? Self.socksPort
    self.init(address.endpoint)
    scheme = .socks5(login.map { Login(user: $0.user, password: $0.password) })
  }
}
