internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct NetworkPolicyStrategy: ResourceStrategy {
  typealias Object = NetworkPolicy

  static let traits = KindTraits { $0.generation = .countsChangesAndEmptyValues }

  static let typeRules: [TypeRule] = [
    .defaults(NetworkPolicyPort.self, values: [\.protocol: "TCP"]),
    .computedDefaults(NetworkPolicySpec.self) { spec, _ in
      guard spec.policyTypes.isEmpty else { return }
      spec.policyTypes = spec.egress.isEmpty ? ["Ingress"] : ["Ingress", "Egress"]
    },
    .fields(NetworkPolicyPort.self, rules: [\.protocol: .alwaysOneOf(["TCP", "UDP", "SCTP"])]),
    .check(NetworkPolicySpec.self) { checker, spec in
      if spec.policyTypes.count > 2 {
        checker.invalid(\.policyTypes, of: spec, "may not specify more than two policyTypes")
      } else {
        checker.check(\.policyTypes, of: spec, .eachOf(["Ingress", "Egress"]))
      }
    },
    .check(NetworkPolicyPeer.self) { $0.checkPeer($1) },
    .check(NetworkPolicyPort.self) { $0.checkPolicyPort($1) },
    .check(IPBlock.self) { $0.checkBlock($1) },
  ]
}

extension RuleChecker {
  mutating func checkPeer(_ peer: NetworkPolicyPeer) {
    let selects = peer.podSelector != nil || peer.namespaceSelector != nil
    if peer.ipBlock == nil, !selects { required("", "must specify a peer") }
    if peer.ipBlock != nil, selects {
      forbidden("", "may not specify both ipBlock and another peer")
    }
  }

  mutating func checkBlock(_ block: IPBlock) {
    guard !block.cidr.isEmpty,
      let range = checkStrictRange(block.cidr, at: \IPBlock.cidr)
    else { return }
    each(\.except, of: block) { checker, _, exception in
      guard let inner = checker.checkStrictRange(exception, at: ""),
        !range.isLarger(than: inner)
      else { return }
      checker.invalid("", exception.raw, "must be a strict subset of `cidr`")
    }
  }

  mutating func checkPolicyPort(_ port: NetworkPolicyPort) {
    check(ifSet: \.port, of: port, .portOrName)
    guard let end = port.endPort else { return }
    guard let start = port.port else {
      return invalid(\.endPort, of: port, "may not be specified when `port` is not specified")
    }
    guard let first = start.integerValue else {
      return invalid(\.endPort, of: port, "may not be specified when `port` is non-numeric")
    }
    if end < first {
      invalid(\NetworkPolicyPort.endPort, start, "must be greater than or equal to `port`")
    }
    check(\.endPort, of: port, .port)
  }
}

extension NetworkPolicyStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<NetworkPolicy>] = [
    "Pod-Selector": { policy, _ in Cells.selector(policy.spec.podSelector.raw) }
  ]
}
