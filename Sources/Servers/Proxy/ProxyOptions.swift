package import KeelsonAuthentication
package import KeelsonPrimitives

package struct ProxyOptions: Sendable {
  package var isEnabled = true
  package var idleSeconds = 14_400.0
  package var connectSeconds = 5.0
  package var rules = AddressRules()
  /// The types of a Node's addresses, by preference.
  package var addressTypes = ["InternalIP"]
  /// Whether extensions are called at their endpoints, and not at their ClusterIP.
  package var routesToEndpoints = true
  package var kubeletCAFile: String?
  /// The client certificates that replace the members' own.
  package var kubeletFiles: (certificate: String, key: String)?
  package var extensionFiles: (certificate: String, key: String)?
  /// The front proxy whose headers authenticate clients, if it has a CA.
  package var frontProxy = FrontProxy()
  package var frontProxyCAFile: ByteString?

  package init() {}
}
