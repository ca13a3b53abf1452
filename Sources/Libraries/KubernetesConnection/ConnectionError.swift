internal import Glibc

/// Why a kubeconfig cannot be used, or a request got no response.
package struct ConnectionError: Error, CustomStringConvertible {
  package enum Kind { case file, connection, other }

  /// The causes for which a command has advice.
  package enum Cause { case unknownContext, certificateForOtherName }

  package let kind: Kind
  package let description: String
  package let cause: Cause?

  package init(_ kind: Kind, _ description: String, cause: Cause? = nil) {
    self.kind = kind
    self.description = description
    self.cause = cause
  }

  /// Returns the error for the current `errno` of a file operation.
  static func ofSystem(_ path: String) -> Self {
    Self(.file, "\(path): \(unsafe String(cString: strerror(errno)).lowercased())")
  }
}
