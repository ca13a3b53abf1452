internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct MutatingAdmissionPolicyStrategy: ResourceStrategy {
  typealias Object = MutatingAdmissionPolicy

  static let traits = KindTraits {
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
    $0.generation = .countsChanges
  }

  static let typeRules: [TypeRule] = [
    .defaults(
      MatchResources.self,
      values: [
        \.matchPolicy: "Equivalent", \.namespaceSelector: .emptyObject,
        \.objectSelector: .emptyObject,
      ]),
    .fields(
      Mutation.self, also: ApplyConfiguration.self, AdmissionregistrationV1JSONPatch.self,
      replacesSchema: true),
    .check(MutatingAdmissionPolicySpec.self) { $0.checkMutatingPolicy($1) },
  ]
}

extension RuleChecker {
  fileprivate mutating func checkMutatingPolicy(_ spec: MutatingAdmissionPolicySpec) {
    checkAdmissionPolicy(spec.as(ValidatingAdmissionPolicySpec.self))
    ifSet(\.matchConstraints, of: spec) { $0.checkMutatedOperations($1) }
    require(\.mutations, of: spec, "mutations must contain at least one item")
    each(\.mutations, of: spec) { $0.checkMutation($2) }
    requireChoice(\.reinvocationPolicy, of: spec, ["IfNeeded", "Never"])
  }

  /// Rejects rules for operations that have no object to mutate. Errors name no index.
  mutating func checkMutatedOperations(_ match: MatchResources) {
    for rule in match.resourceRules {
      inside(\MatchResources.resourceRules) {
        $0.check(\.operations, of: rule, .listOf(["*", "CONNECT", "CREATE", "UPDATE"]))
      }
    }
  }

  private mutating func checkMutation(_ mutation: Mutation) {
    let fields: [ByteString: PartialKeyPath<Mutation>] = [
      "ApplyConfiguration": \.applyConfiguration, "JSONPatch": \.jsonPatch,
    ]
    let type = mutation.patchType.rawValue
    requireChoice(\.patchType, of: mutation, fields.keys.sorted())
    guard let own = fields[type] else { return }
    if mutation[own] == nil { required(own, "must be specified when patchType is \(type)") }
    if let patch = mutation[own] {
      inside(own) { $0.requireText(\.expression, of: ApplyConfiguration(patch)) }
    }
    for other in fields.values where other != own && mutation[other] != nil {
      invalid(other, "{\(other)}", ["must not be specified when patchType is \(type)"])
    }
  }
}

extension MutatingAdmissionPolicyStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<MutatingAdmissionPolicy>] = [
    "Mutations": { policy, _ in ByteString(policy.spec.mutations.count) },
    "ParamKind": { policy, _ in Cells.parameterKind(policy.spec.paramKind) },
  ]
}
