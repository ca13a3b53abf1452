internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// A policy binding: the requests that a policy applies to, its parameters and its validation actions.
struct PolicyBinding: Sendable {
  struct Parameters: Sendable {
    /// The name of the parameter object; empty if `selector` is used.
    var name: ByteString
    /// The namespace of the parameter objects; empty for the request's namespace.
    var namespace: ByteString
    var selector: Value?
    /// Whether `parameterNotFoundAction` is `Deny`.
    var areRequired: Bool
  }

  let name: ByteString
  let policy: ByteString
  let matcher: RequestMatcher
  let actions: Set<ByteString>
  let parameters: Parameters?

  init(_ binding: Value) {
    let spec = ValidatingAdmissionPolicyBinding(binding).spec
    name = binding.metadata.text(\.name)
    policy = spec.text(\.policyName)
    matcher = RequestMatcher(spec.matchResources)
    actions = Set(spec.validationActions.strings)
    parameters = spec[\.paramRef].map(ParamRef.init(raw:)).map {
      Parameters(
        name: $0.text(\.name), namespace: $0.text(\.namespace), selector: $0[\.selector],
        areRequired: $0.parameterNotFoundAction == "Deny")
    }
  }

  /// Returns the key of the parameter object, or a prefix ending in a slash for a selector; nil if there is none to
  /// read.
  func parametersKey(_ kind: GroupVersionKind?, _ target: WriteTarget) -> Bytes? {
    guard let parameters, let kind,
      let type = target.kinds.type(apiVersion: kind.apiVersion, kind: kind.kind)
    else { return nil }
    let namespace = parameters.namespace.isEmpty ? target.namespace : parameters.namespace
    if type.isNamespaced, namespace == nil { return nil }
    return parameters.name.isEmpty
      ? type.prefix(namespace: namespace) : type.key(namespace: namespace, name: parameters.name)
  }

  /// Returns the parameter objects, or `[nil]` if the policy takes none.
  /// - Parameter records: must cover `parametersKey`, unless there is a `reader`.
  func parameters(
    _ kind: GroupVersionKind?, _ target: WriteTarget, _ records: [Bytes: StoredRecord],
    _ reader: ParameterReader?
  ) throws(PolicyError) -> [Value?] {
    guard let parameters, let kind else { return [nil] }
    guard let type = target.kinds.type(apiVersion: kind.apiVersion, kind: kind.kind) else {
      let group = ResourceTable.groupAndVersion(kind.apiVersion).group
      throw PolicyError(
        "failed to find resource referenced by paramKind: '\(kind.goText)'",
        canBeIgnored: !target.kinds.skippedGroups.contains(group))
    }
    if !parameters.namespace.isEmpty, !type.isNamespaced {
      throw PolicyError(
        "paramRef.namespace must not be provided for a cluster-scoped `paramKind`")
    }
    guard let key = parametersKey(kind, target) else {
      throw PolicyError(
        "cannot use namespaced paramRef in policy binding that matches cluster-scoped resources")
    }
    guard WorkBudget.spend(steps: 200) else { throw PolicyError("too many parameters") }

    let selector = ObjectSelector(labels: storedLabels(of: type), type)
    let query = ParameterReader.Query(key: key, selector: selector)
    var found: [Value] = []
    let candidates = try reader?.records(for: query) ?? Self.select(query, from: records)
    for batch in Self.batches(of: candidates) {
      for (record, object) in zip(batch, try objects(batch, type, kind, target))
      where record.key == key || ObjectRules.selects(parameters.selector, object.metadata[\.labels])
      {
        found.append(object)
      }
    }
    if found.isEmpty, parameters.areRequired {
      throw PolicyError(
        "no params found for policy binding with `Deny` parameterNotFoundAction")
    }
    return found
  }

  /// Returns the requirements of the parameters' selector that can be tested on stored bytes.
  private func storedLabels(of type: ResourceType) -> LabelSelector {
    let changesOnRead =
      type.conversion != nil
      || type.schemas.values.contains { $0.structural?.defaultsMetadata == true }
    // A decoded label that is not a string counts as empty.
    let equalities = LabelEquality.all(in: changesOnRead ? nil : parameters?.selector)
      .filter { !$0.values.contains("") }
    return LabelSelector(requirements: equalities.map { .isOneOf($0.key, $0.values) })
  }

  private static func select(
    _ query: ParameterReader.Query, from records: [Bytes: StoredRecord]
  ) -> [StoredRecord] {
    if let record = records[query.key] { return [record] }
    guard query.isPrefix else { return [] }
    let selector = query.selector
    WorkBudget.charge(steps: ParameterReader.stepsPerRecord * records.count)
    return records.values.filter { $0.key.starts(with: query.key) && selector.matches($0) }
      .sorted { isOrdered($0.key, before: $1.key) }
  }

  /// Each call of a conversion webhook plans the write again, so a call takes many parameters. Their
  /// response must stay well below its limit.
  private static func batches(of records: [StoredRecord]) -> [ArraySlice<StoredRecord>] {
    var batches: [ArraySlice<StoredRecord>] = []
    var start = 0
    var bytes = 0
    for (index, record) in records.enumerated() {
      bytes += record.value.count
      if bytes >= ObjectLimits.webhookResponseBytes / 16 || index == records.count - 1 {
        batches.append(records[start...index])
        start = index + 1
        bytes = 0
      }
    }
    return batches
  }

  private func objects(
    _ records: ArraySlice<StoredRecord>, _ type: ResourceType, _ kind: GroupVersionKind,
    _ target: WriteTarget
  ) throws(PolicyError) -> [Value] {
    guard WorkBudget.spend(steps: records.reduce(0) { $0 + 200 + $1.value.count }) else {
      throw PolicyError("too many parameters")
    }
    do throws(APIError) {
      return try type.objects(records, in: kind.apiVersion, by: target.conversions)
    } catch {
      throw PolicyError(error.message)
    }
  }
}

struct PolicyError: Error {
  let message: ByteString
  /// Whether `failurePolicy: Ignore` applies. It does not to a failure that the crash guard causes.
  let canBeIgnored: Bool

  init(_ message: ByteString, canBeIgnored: Bool = true) {
    (self.message, self.canBeIgnored) = (message, canBeIgnored)
  }
}

extension GroupVersionKind {
  /// The kind as kube-apiserver's messages format it.
  fileprivate var goText: ByteString {
    apiVersion.contains("/") ? "\(apiVersion), Kind=\(kind)" : "/\(apiVersion), Kind=\(kind)"
  }
}
