public import KeelsonPrimitives

/// The enabled controllers, in the syntax of kube-controller-manager's `--controllers` flag.
public struct ControllerSelection: Hashable, Sendable {
  /// Whether each explicitly named controller is enabled.
  private var named: [ByteString: Bool] = [:]
  private var includesOthers = true
  /// Whether clients trust a CA whose key the members lack, as after replacing a kube-apiserver.
  package var hasExternalCA = false
  /// How long an event is kept after its last change (`--event-ttl`).
  package var eventSeconds: Int64 = 3_600

  public struct Failure: Error, Hashable, Sendable {
    public let message: ByteString
  }

  /// Enables all controllers.
  public init() {}

  /// Only the background work of a kube-apiserver.
  public static var apiServerOnly: ControllerSelection {
    var selection = ControllerSelection()
    selection.includesOthers = false
    return selection
  }

  /// Parses a comma-separated list. `-name` disables a controller, `name` enables only the named ones, and `*` enables
  /// the rest too. An empty list enables none.
  public init(_ text: ByteString) throws(Failure) {
    let words = text.split(separator: ",").map { $0.filter { $0 != " " } }.filter { !$0.isEmpty }
    for word in words where word != "*" {
      let isOff = word.hasPrefix("-")
      let name = isOff ? ByteString(word.dropFirst()) : ByteString(word)
      guard let names = Self.switchable.first(where: { $0.contains(name) }) else {
        let known = Self.switchable.map { $0[0] }.sorted().joined(separator: ", ")
        throw Failure(
          message: "\"\(name)\" is not a controller; the choices are \(known)")
      }
      // If entries contradict each other, the first one wins.
      if named[names[0]] == nil { named[names[0]] = !isOff }
    }
    includesOthers = words.contains("*") || !words.isEmpty && !named.values.contains(true)
  }

  /// The names and aliases of each controller that can be disabled.
  private static let switchable: [[ByteString]] = {
    let types: [any ObjectController.Type] = [
      NamespaceController.self, GarbageCollector.self, ServiceAccountController.self,
      RootCertificatePublisher.self, FinishedJobExpiry.self, PVCProtection.self,
      PVProtection.self, VACProtection.self, RoleAggregation.self, CertificateSigner.self,
      SigningRequestExpiry.self, StoredTokenController.self, QuotaController.self,
      ServiceCIDRProtection.self,
    ]
    return types.map { $0.names }
  }()

  /// Whether CSRs are left to a kube-controller-manager, if the cluster has one.
  package var yieldsSigning: Bool { hasExternalCA && named[CertificateSigner.names[0]] == nil }

  public var countsQuotas: Bool { includes(QuotaController.self) }

  public var createsDefaultAccounts: Bool { includes(ServiceAccountController.self) }

  func includes(_ type: any ObjectController.Type) -> Bool {
    type.isPartOfAPIServer || named[type.names[0]] ?? includesOthers
  }
}
