package import KeelsonPrimitives

/// What the controllers know about extension API servers, whose objects are not in the store.
///
/// No call waits for the network. Nil means that the result is pending, and to ask again.
package protocol ExtensionAPIs: Sendable {
  func availability(ofAPIService name: ByteString) -> ExtensionAvailability?

  /// Deletes the extensions' objects in a terminating namespace.
  func sweep(namespace: ByteString, uid: ByteString) -> ExtensionSweep?
}

/// The `Available` condition of an APIService.
package struct ExtensionAvailability: Error, Hashable, Sendable {
  package let reason: ByteString
  package let message: ByteString

  package static let passed = Self("Passed", "all checks passed")
  static let notProxied = Self("NotProxied", "the leader runs with --enable-proxying=false")

  package init(_ reason: ByteString, _ message: ByteString) {
    (self.reason, self.message) = (reason, message)
  }
}

/// What keeps a namespace from being removed, after an attempt to delete the extensions' objects.
package struct ExtensionSweep: Hashable, Sendable {
  /// The group versions whose resources are unknown.
  package var undiscovered: [ByteString] = []
  package var failures: [ByteString] = []
  /// The number of objects that still exist, by resource.
  package var remaining: [ByteString: Int] = [:]

  package init() {}
}
