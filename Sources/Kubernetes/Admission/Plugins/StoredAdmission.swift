import APIMachinery
internal import Documents
internal import Primitives
internal import Requests
internal import Serialization

/// All stored objects that say how others are admitted.
final class StoredAdmission: Sendable {
  /// A policy with what puts it in force.
  struct Entry<Policy: CompiledPolicy>: Sendable {
    var policy: Policy
    var bindings: [PolicyBinding]
  }

  /// Objects of one kind, each compiled once for every revision.
  private struct Compiled<Part: Sendable>: Sendable {
    private struct Item: Sendable {
      var revision: Revision
      var part: Part
    }

    private var items: [Bytes: Item] = [:]

    init(
      _ records: [StoredRecord], _ type: ResourceType, after former: Compiled?,
      _ compile: (Value) -> Part
    ) {
      let prefix = type.prefix()
      for record in records where record.key.starts(with: prefix) {
        if let known = former?.items[record.key], known.revision == record.modRevision {
          items[record.key] = known
        } else if let object = try? record.object(type, in: type.apiVersion(type.versions[0])) {
          items[record.key] = Item(revision: record.modRevision, part: compile(object))
        }
      }
    }

    /// In the order of the objects' names.
    var all: [Part] {
      items.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value.part)
    }
  }

  /// The kinds that are read.
  static let types = [
    "validatingadmissionpolicies", "validatingadmissionpolicybindings",
    "mutatingadmissionpolicies", "mutatingadmissionpolicybindings",
    "mutatingwebhookconfigurations", "validatingwebhookconfigurations",
  ].map(ResourceType.builtIn)

  private let validatingPolicies: Compiled<ValidatingPolicy>
  private let validatingBindings: Compiled<PolicyBinding>
  private let mutatingPolicies: Compiled<MutatingPolicy>
  private let mutatingBindings: Compiled<PolicyBinding>
  private let mutatingConfigurations: Compiled<[Webhook]>
  private let validatingConfigurations: Compiled<[Webhook]>

  /// In the order of the policies' names; those without a binding are left out.
  let validating: [Entry<ValidatingPolicy>]
  /// The same of policies that change objects.
  let mutating: [Entry<MutatingPolicy>]
  /// In the order of their configurations' names, and in these as they are written.
  let webhooks: [Webhook]

  /// - Parameter former: what there was before, of which the same is kept.
  init(_ records: [StoredRecord], after former: StoredAdmission?) {
    let types = Self.types
    validatingPolicies = Compiled(records, types[0], after: former?.validatingPolicies) {
      ValidatingPolicy($0)
    }
    validatingBindings = Compiled(records, types[1], after: former?.validatingBindings) {
      PolicyBinding($0)
    }
    mutatingPolicies = Compiled(records, types[2], after: former?.mutatingPolicies) {
      MutatingPolicy($0)
    }
    mutatingBindings = Compiled(records, types[3], after: former?.mutatingBindings) {
      PolicyBinding($0)
    }
    mutatingConfigurations = Compiled(records, types[4], after: former?.mutatingConfigurations) {
      Webhook.all(in: $0)
    }
    validatingConfigurations = Compiled(
      records, types[5], after: former?.validatingConfigurations
    ) { Webhook.all(in: $0) }
    validating = Self.entries(validatingPolicies.all, validatingBindings.all)
    mutating = Self.entries(mutatingPolicies.all, mutatingBindings.all)
    webhooks = (mutatingConfigurations.all + validatingConfigurations.all).flatMap { $0 }
  }

  private static func entries<Policy>(
    _ policies: [Policy], _ bindings: [PolicyBinding]
  ) -> [Entry<Policy>] {
    let byPolicy = Dictionary(grouping: bindings, by: \.policy)
    return policies.compactMap { policy in
      byPolicy[policy.base.name].map { Entry(policy: policy, bindings: $0) }
    }
  }

  /// Whether nothing is in force.
  var isEmpty: Bool { validating.isEmpty && mutating.isEmpty && webhooks.isEmpty }
}

/// A policy of either kind.
protocol CompiledPolicy: Sendable {
  var base: PolicyBase { get }
}

extension ValidatingPolicy: CompiledPolicy {}

extension MutatingPolicy: CompiledPolicy {}

extension StoredAdmission.Entry {
  /// Whether the policy may turn out to be about a request, as far as that can be told without its objects.
  func mayMatch(
    _ target: WriteTarget, _ subresource: String, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    policy.base.matcher.mayMatch(target, subresource, operations)
  }

  func mayMatch(_ request: AdmissionAttributes) -> Bool {
    mayMatch(request.target, request.subresource, [request.operation])
  }

  /// Keys of the parameters that the policy is evaluated with.
  func parameters(
    _ target: WriteTarget, _ subresource: String, _ operations: [AdmissionAttributes.Operation]
  ) -> [Bytes] {
    guard mayMatch(target, subresource, operations) else { return [] }
    return bindings.compactMap { $0.parametersKey(policy.base.parameterKind, target) }
  }
}
