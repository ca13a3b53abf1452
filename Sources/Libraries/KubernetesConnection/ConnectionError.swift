internal import Glibc

/// Why a kubeconfig cannot be used, or a request got no response.
package struct ConnectionError: Error, CustomStringConvertible {
  package enum Kind { case file, connection, other }

  package let kind: Kind
  package let description: String

  init(_ kind: Kind, _ description: String) { (self.kind, self.description) = (kind, description) }

  /// Returns the error for the current `errno` of a file operation.
  static func ofSystem(_ path: String) -> Self {
    Self(.file, "\(path): \(unsafe String(cString: strerror(errno)).lowercased())")
  }
}
