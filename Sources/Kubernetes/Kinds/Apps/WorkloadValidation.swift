internal import APIMachinery
internal import APITypes
internal import Documents
internal import Primitives

extension RuleChecker {
  /// Validates a workload's selector against the labels of its pod template.
  /// - Parameter title: how the error for an empty selector names the kind.
  /// - Returns: whether the selector is absent or well-formed.
  mutating func checkWorkloadSelector(_ spec: ReplicaSetSpec, of title: ByteString) -> Bool {
    let (selector, labels) = (spec.selector, spec.template.metadata.labels)
    if let selector, !Self.isValidSelector(selector) { return false }
    if let selector, selector.matchLabels.isEmpty, selector.matchExpressions.isEmpty {
      invalid(\.selector, of: spec, "empty selector is invalid for \(title)")
    } else if !Self.matches(selector, labels) {
      invalid(
        \ReplicaSetSpec.template.metadata.labels, spec[\.template.metadata.labels],
        "`selector` does not match template `labels`", hint: Self.difference(selector, labels))
    }
    return true
  }

  /// Validates what the specs of a ReplicaSet and a Deployment have in common.
  mutating func checkReplicaSet(_ spec: ReplicaSetSpec) {
    if checkWorkloadSelector(spec, of: "deployment") {
      checkPodsKeepRunning(spec, of: "ReplicaSet")
    } else {
      invalid(\.selector, of: spec, "invalid label selector")
      skip(\ReplicaSetSpec.template)
    }
    if spec.selector == nil { required(\ReplicaSetSpec.selector) }
  }

  /// Rejects a pod template whose pods would terminate by themselves.
  mutating func checkPodsKeepRunning(_ spec: ReplicaSetSpec, of title: ByteString) {
    let pod = spec.template.spec
    if let policy = pod[\.restartPolicy], policy != "Always" {
      unsupported(\ReplicaSetSpec.template.spec.restartPolicy, policy, ["Always"])
    }
    if pod.activeDeadlineSeconds != nil {
      forbidden(
        \ReplicaSetSpec.template.spec.activeDeadlineSeconds,
        "activeDeadlineSeconds in \(title) is not Supported")
    }
  }

  /// Returns a hint that lists the selector's labels that the pod template lacks.
  private static func difference(_ selector: MetaV1LabelSelector?, _ labels: MapView<ByteString>)
    -> ByteString
  {
    let missing = (selector?.matchLabels ?? [:])
      .filter { labels[$0.key] != $0.value }.map { "\($0.key)=\($0.value)" }
    return missing.isEmpty ? "" : ": they lack \(missing.joined(separator: ", "))"
  }

  static func isValidSelector(_ selector: MetaV1LabelSelector) -> Bool {
    collect(selector) { $0.checkLabelSelector(selector) }.isEmpty
  }

  /// Returns whether an int-or-percent value is absent, malformed, `0` or `0%`.
  static func countsAsZero(_ value: Value?) -> Bool {
    guard let text = value?.string else { return value == nil || value == 0 }
    return Int(text.hasSuffix("%") ? text.dropLast() : text[...]) ?? 0 == 0
  }
}

extension ResourceStrategy {
  /// Rejects negative values of the given status fields.
  func validateCounters<View: ObjectView>(of object: View, _ fields: [PartialKeyPath<View>])
    -> [FieldError]
  {
    fields.filter { object.number($0) < 0 }.map {
      .invalid($0, object.number($0).raw, "must be greater than or equal to 0")
    }
  }

  /// Validates the status of a workload.
  /// - Parameter fields: its replica counts, none of which may exceed `status.replicas`.
  func validateReplicaCounts(of object: Object, _ fields: [PartialKeyPath<Object>]) -> [FieldError]
  {
    let common = object.as(Deployment.self)
    let (status, available) = (common.status, \Deployment.status.availableReplicas)
    var errors =
      validateCounters(of: common, [\.status.replicas]) + validateCounters(of: object, fields)
    errors += validateCounters(
      of: common, [\.status.unavailableReplicas, \.status.observedGeneration])
    for field in fields where object.number(field) > status.replicas {
      errors.append(
        .invalid(field, object.number(field).raw, "cannot be greater than status.replicas"))
    }
    if status.availableReplicas > status.readyReplicas,
      fields.contains(where: { $0.fieldPath == available.fieldPath })
    {
      errors.append(
        .invalid(available, status.availableReplicas.raw, "cannot be greater than readyReplicas"))
    }
    return errors
  }

  /// Validates a change of `status.collisionCount`, which is part of the names of revisions and can only grow.
  func validateCollisionCount(from old: Object, to new: Object) -> [FieldError] {
    let (old, new) = (old.as(Deployment.self), new.as(Deployment.self))
    let (field, count) = (\Deployment.status.collisionCount, new.status.collisionCount)
    let errors = validateCounters(of: new, [field])
    guard let before = old.status.collisionCount, count ?? .min < before else { return errors }
    return errors + [.invalid(field, .integer(count ?? 0), "cannot be decremented")]
  }

  /// Adds the columns that describe the pod template.
  func workloadCells(_ own: [ByteString: CellOf<Object>]) -> [ByteString: CellOf<Object>] {
    Cells.joined(own) { (ReplicaSet($0.raw).spec.template, ReplicaSet($0.raw).spec.selector) }
  }

  /// The columns of a ReplicaSet and a ReplicationController.
  var replicaCells: [ByteString: CellOf<Object>] {
    workloadCells([
      "Desired": { object, _ in ByteString(object.as(ReplicaSet.self).spec.replicas ?? 1) },
      "Current": { object, _ in ByteString(object.as(ReplicaSet.self).status.replicas) },
      "Ready": { object, _ in ByteString(object.as(ReplicaSet.self).status.readyReplicas) },
    ])
  }
}
