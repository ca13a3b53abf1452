/// Which controllers run, as kube-controller-manager's flag `--controllers` says it.
public struct ControllerSelection: Hashable, Sendable {
  /// What was named, and whether it is to run.
  private var named: [String: Bool] = [:]
  private var includesOthers = true

  /// Why a selection makes no sense.
  public struct Failure: Error, Hashable, Sendable {
    /// What a person can act on.
    public let message: String
  }

  /// All of them.
  public init() {}

  /// Reads names between commas: `-garbagecollector` switches one off; `namespace` has only those run that are named, and
  /// `*` all others as well.
  public init(_ text: String) throws(Failure) {
    let words = text.split(separator: ",").map { $0.filter { $0 != " " } }.filter { !$0.isEmpty }
    for word in words where word != "*" {
      let isOff = word.hasPrefix("-")
      let name = isOff ? String(word.dropFirst()) : word
      guard let names = Self.switchable.first(where: { $0.contains(name) }) else {
        let known = Self.switchable.map { $0[0] }.sorted().joined(separator: ", ")
        throw Failure(
          message: "\"\(name)\" is no controller that can be chosen; there are \(known)")
      }
      // Of two that contradict each other the first one counts.
      if named[names[0]] == nil { named[names[0]] = !isOff }
    }
    includesOthers = words.contains("*") || !named.values.contains(true)
  }

  /// The names of each controller that can be switched off.
  private static let switchable: [[String]] = {
    let types: [any ObjectController.Type] = [
      NamespaceController.self, GarbageCollector.self, ServiceAccountController.self,
      RootCertificatePublisher.self, FinishedJobExpiry.self, PVCProtection.self,
      PVProtection.self, RoleAggregation.self, CertificateSigner.self,
      SigningRequestExpiry.self, StoredTokenController.self, QuotaController.self,
    ]
    return types.map { $0.names }
  }()

  /// Whether somebody keeps count of what quotas limit.
  public var countsQuotas: Bool { includes(QuotaController.self) }

  func includes(_ type: any ObjectController.Type) -> Bool {
    type.isPartOfAPIServer || named[type.names[0]] ?? includesOthers
  }
}
