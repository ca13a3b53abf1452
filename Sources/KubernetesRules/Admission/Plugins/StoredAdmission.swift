import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// The compiled form of all stored admission policies, bindings and webhook configurations.
final class StoredAdmission: Sendable {
  struct Entry<Policy: CompiledPolicy>: Sendable {
    var policy: Policy
    var bindings: BindingIndex
  }

  /// The objects of one kind, each compiled once per revision.
  private struct Compiled<Part: Sendable>: Sendable {
    private struct Item: Sendable {
      var revision: Revision
      var part: Part
    }

    private var items: [Bytes: Item] = [:]
    private(set) var skipped: Bytes?

    init(
      _ records: [StoredRecord], _ type: ResourceType, after former: Compiled?,
      _ guarded: AdmissionPolicies.Guard?, _ compile: (Value) -> Part
    ) {
      let prefix = type.prefix()
      for record in records where record.key.starts(with: prefix) {
        if let known = former?.items[record.key], known.revision == record.modRevision {
          items[record.key] = known
          continue
        }
        var part: Part?
        func load() {
          part = (try? record.object(type, in: type.apiVersion(type.versions[0]))).map(compile)
        }
        if guarded == nil {
          load()
        } else if guarded?(record.key, load) == false {
          skipped = record.key
        }
        items[record.key] = part.map { Item(revision: record.modRevision, part: $0) }
      }
    }

    subscript(key: Bytes) -> Part? { items[key]?.part }

    /// Returns the objects with one changed, or removed if `change` returns nil.
    func changing(_ key: Bytes, _ change: (Part) -> Part?) -> Compiled {
      var new = self
      new.items[key] = items[key].flatMap { change($0.part) }.map {
        Item(revision: .zero, part: $0)
      }
      return new
    }

    /// The compiled policies, bindings or webhook configurations, sorted by name.
    var all: [Part] {
      items.sorted { isOrdered($0.key, before: $1.key) }.map(\.value.part)
    }
  }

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

  /// The validating policies that have a binding, sorted by name.
  let validating: [Entry<ValidatingPolicy>]
  let mutating: [Entry<MutatingPolicy>]
  /// The webhooks, sorted by configuration name and then by position in the configuration.
  let webhooks: [Webhook]
  /// The key of a skipped policy or binding, and that of a skipped webhook configuration.
  let skippedPolicy: Bytes?
  let skippedWebhooks: Bytes?
  let withdrawn: [Bytes]

  /// Compiles the records, reusing the unchanged objects of `former`.
  convenience init(
    _ records: [StoredRecord], after former: StoredAdmission?, _ guarded: AdmissionPolicies.Guard?
  ) {
    let types = Self.types
    self.init(
      Compiled(records, types[0], after: former?.validatingPolicies, guarded) {
        ValidatingPolicy($0)
      },
      Compiled(records, types[1], after: former?.validatingBindings, guarded) { PolicyBinding($0) },
      Compiled(records, types[2], after: former?.mutatingPolicies, guarded) { MutatingPolicy($0) },
      Compiled(records, types[3], after: former?.mutatingBindings, guarded) { PolicyBinding($0) },
      Compiled(records, types[4], after: former?.mutatingConfigurations, guarded, Webhook.all),
      Compiled(records, types[5], after: former?.validatingConfigurations, guarded, Webhook.all))
  }

  /// Copies `former` without the object at a key, or without the webhooks that its `record` lacks.
  convenience init(_ former: StoredAdmission, withdrawing key: Bytes, leaving record: StoredRecord?)
  {
    func rest<Part>(_ part: Part) -> Part? { record == nil ? nil : part }
    func remaining(_ webhooks: [Webhook]) -> [Webhook] {
      guard let record else { return [] }
      guard let configuration = StoredValue(record.value).object else { return webhooks }
      let names = Set(Webhook.all(in: configuration).map(\.name))
      return webhooks.filter { names.contains($0.name) }
    }
    self.init(
      former.validatingPolicies.changing(key, rest), former.validatingBindings.changing(key, rest),
      former.mutatingPolicies.changing(key, rest), former.mutatingBindings.changing(key, rest),
      former.mutatingConfigurations.changing(key, remaining),
      former.validatingConfigurations.changing(key, remaining), withdrawn: former.withdrawn + [key])
  }

  private init(
    _ validatingPolicies: Compiled<ValidatingPolicy>, _ validatingBindings: Compiled<PolicyBinding>,
    _ mutatingPolicies: Compiled<MutatingPolicy>, _ mutatingBindings: Compiled<PolicyBinding>,
    _ mutatingConfigurations: Compiled<[Webhook]>, _ validatingConfigurations: Compiled<[Webhook]>,
    withdrawn: [Bytes] = []
  ) {
    self.withdrawn = withdrawn
    (self.validatingPolicies, self.validatingBindings) = (validatingPolicies, validatingBindings)
    (self.mutatingPolicies, self.mutatingBindings) = (mutatingPolicies, mutatingBindings)
    self.mutatingConfigurations = mutatingConfigurations
    self.validatingConfigurations = validatingConfigurations
    validating = Self.entries(validatingPolicies.all, validatingBindings.all)
    mutating = Self.entries(mutatingPolicies.all, mutatingBindings.all)
    webhooks = (mutatingConfigurations.all + validatingConfigurations.all).flatMap { $0 }
    skippedPolicy =
      [
        validatingPolicies.skipped, validatingBindings.skipped, mutatingPolicies.skipped,
        mutatingBindings.skipped,
      ].compactMap { $0 }.first
    skippedWebhooks =
      [mutatingConfigurations.skipped, validatingConfigurations.skipped].compactMap { $0 }.first
  }

  private static func entries<Policy>(
    _ policies: [Policy], _ bindings: [PolicyBinding]
  ) -> [Entry<Policy>] {
    let byPolicy = Dictionary(grouping: bindings, by: \.policy)
    return policies.compactMap { policy in
      byPolicy[policy.base.name].map { Entry(policy: policy, bindings: BindingIndex($0)) }
    }
  }

  func webhooks(at key: Bytes) -> [Webhook] {
    mutatingConfigurations[key] ?? validatingConfigurations[key] ?? []
  }

  var isEmpty: Bool {
    validating.isEmpty && mutating.isEmpty && webhooks.isEmpty && skippedPolicy == nil
      && skippedWebhooks == nil
  }
}

protocol CompiledPolicy: Sendable {
  var base: PolicyBase { get }
}

extension ValidatingPolicy: CompiledPolicy {}

extension MutatingPolicy: CompiledPolicy {}

extension StoredAdmission.Entry {
  /// Whether the policy may match a request, without examining the request's objects.
  func mayMatch(
    _ target: WriteTarget, _ subresource: ByteString, _ operations: [AdmissionAttributes.Operation]
  ) -> Bool {
    policy.base.matcher.mayMatch(target, subresource, operations)
  }

  func mayMatch(_ request: AdmissionAttributes) -> Bool {
    mayMatch(request.target, request.subresource, [request.operation])
  }

  /// Returns the keys of the policy's parameter objects.
  func parameters(
    _ target: WriteTarget, _ subresource: ByteString, _ operations: [AdmissionAttributes.Operation]
  ) -> [Bytes] {
    guard mayMatch(target, subresource, operations) else { return [] }
    return bindings.all.compactMap { $0.parametersKey(policy.base.parameterKind, target) }
  }
}
