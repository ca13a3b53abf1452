package import KeelsonDocuments
internal import KeelsonPrimitives

/// Which kubeconfig to read, and what kubectl's flags override in it.
package struct KubeconfigSelection: Sendable {
  /// Nil for the files in `KUBECONFIG`, or else `~/.kube/config`.
  package var path: String?
  package var context: String?
  package var clusterName: String?
  package var userName: String?
  package var namespace: String?
  /// Fields that replace those of the cluster's entry, and of the user's.
  package var clusterFields = Value.emptyObject
  package var userFields = Value.emptyObject

  /// The fields that would take precedence over an overriding one, or contradict it.
  private static let displaced: [ByteString: [ByteString]] = [
    "certificate-authority": ["certificate-authority-data", "insecure-skip-tls-verify"],
    "insecure-skip-tls-verify": ["certificate-authority", "certificate-authority-data"],
    "client-certificate": ["client-certificate-data"], "client-key": ["client-key-data"],
    "token": ["tokenFile"], "server": ["tls-server-name"],
  ]

  package init() {}

  func cluster(_ entry: Value) -> Value { Self.overriding(entry, with: clusterFields) }

  func user(_ entry: Value) -> Value { Self.overriding(entry, with: userFields) }

  private static func overriding(_ entry: Value, with fields: Value) -> Value {
    let members = fields.object?.members ?? []
    let names = members.filter { $0.value != false }.flatMap { displaced[$0.name] ?? [] }
    let rest = names.reduce(entry) { $0.with($1, nil) }
    return members.reduce(rest) { $0.with($1.name, $1.value) }
  }
}
