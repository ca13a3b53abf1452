internal import APIMachinery
internal import Admission
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests
internal import Serialization

/// Deletes an object, or marks it as to be deleted if somebody has to finish something first.
public struct ObjectRemoval: Sendable {
  var target: WriteTarget

  /// Kinds that own nothing, so that nobody waits for what belongs to them.
  private static let childless: Set<String> = ["/Event", "events.k8s.io/Event"]

  /// Namespaces without which a cluster does not work.
  private static let lasting: Set<String> = ["default", "kube-system", "kube-public"]

  /// - Parameter current: the object's record.
  func plan(_ current: StoredRecord?) throws(APIError) -> WritePlan {
    if target.kind == "/Namespace", Self.lasting.contains(target.name) {
      throw .forbidden(target.type, target.name, "this namespace may not be deleted")
    }
    guard let current else { throw .notFound(target.type, target.name) }
    let object = try target.read(current)
    try checkPreconditions(object)
    if target.kind == "/Namespace" { return try planNamespace(object, current) }
    if target.kind == "apiextensions.k8s.io/CustomResourceDefinition" {
      // An invalid CRD has no objects, and validation would refuse the update that removes a finalizer.
      if StoredCRDs.problem(with: object, at: current.key) != nil {
        return removed(object, .delete)
      }
      if object[path: "metadata", "deletionTimestamp"] == nil {
        // It stays until its objects are gone.
        return try kept(CRDFinalizer.marked(object, time: target.time), current)
      }
    }
    var marked = object
    let isPod = target.kind == "/Pod"
    if isPod {
      guard let stopped = stopped(object) else { return removed(object, .none) }
      marked = stopped
    }
    let finalizers = finalizers(of: object)
    marked = marked.withMetadata {
      $0["finalizers"] = finalizers.isEmpty ? nil : .array(finalizers)
    }
    if !finalizers.isEmpty {
      return try kept(isPod ? marked : self.marked(marked, since: object), current)
    }
    if isPod, marked.number("metadata", "deletionGracePeriodSeconds") > 0 {
      return try kept(marked, current)
    }
    return removed(marked, .delete)
  }

  private func checkPreconditions(_ object: Value) throws(APIError) {
    func conflict(_ message: String) -> APIError {
      // The API names the kind here where it names the resource elsewhere.
      let group = target.type.group
      let title = target.type.kind + (group.isEmpty ? "" : ".\(group)")
      var error = APIError.conflict(target.type, target.name, message)
      error.message = "Operation cannot be fulfilled on \(title) \"\(target.name)\": \(message)"
      error.details?.kind = target.type.kind
      return error
    }
    let uid = object.text("metadata", "uid")
    if let wanted = target.options.uid, wanted != uid {
      throw conflict(
        "the UID in the precondition (\(wanted)) does not match the UID in record (\(uid)). The "
          + "object might have been deleted and then recreated")
    }
    let version = object.text("metadata", "resourceVersion")
    if let wanted = target.options.resourceVersion, wanted != version {
      throw conflict(
        "the ResourceVersion in the precondition (\(wanted)) does not match the ResourceVersion in "
          + "record (\(version)). The object might have been modified")
    }
  }

  // MARK: Answers

  /// The object stays, marked.
  private func kept(_ object: Value, _ current: StoredRecord) throws(APIError) -> WritePlan {
    let bytes = try target.stored(object, replacing: current)
    let isChanged = !target.options.isDryRun && bytes != current.value
    return WritePlan(isChanged ? .write(bytes) : .none, answer: target.answered(object))
  }

  /// The object is gone, or nobody has to be told again that it goes.
  private func removed(_ object: Value, _ change: WritePlan.Change) -> WritePlan {
    let carriedOut = target.options.isDryRun ? .none : change
    var plan: WritePlan
    if UpdatePolicy.returnsDeletedObject(target.type) {
      plan = WritePlan(carriedOut, answer: target.answered(object))
    } else {
      var details = APIError.Details(target.type, name: target.name)
      details.uid = object.text("metadata", "uid")
      plan = WritePlan(carriedOut, done: details)
    }
    plan.removesObject = change == .delete
    return plan
  }

  // MARK: What is waited for

  /// The finalizers of an object with those that the request's policy asks for, and without its opposite.
  private func finalizers(of object: Value) -> [Value] {
    let present = object.list("metadata", "finalizers")
    if Self.childless.contains(target.kind) { return present }
    let policies: [Value] = ["orphan", "foregroundDeletion"]
    let wanted: Value?
    if let orphans = target.options.orphansDependents {
      wanted = orphans ? policies[0] : nil
    } else {
      wanted =
        switch target.options.propagationPolicy {
        case .orphan: policies[0]
        case .foreground: policies[1]
        case .background: nil
        case nil: present.first(where: policies.contains)
        }
    }
    let finalizers = present.filter { !policies.contains($0) } + (wanted.map { [$0] } ?? [])
    return Set(finalizers) == Set(present) ? present : finalizers
  }

  /// An object as to be deleted at once, as soon as its finalizers are gone.
  private func marked(_ object: Value, since old: Value) -> Value {
    object.withMetadata { metadata in
      if metadata["deletionTimestamp"] == nil {
        metadata["deletionTimestamp"] = target.time
        if let generation = metadata["generation"]?.integerValue {
          metadata["generation"] = .integer(generation &+ 1)
        }
      }
      metadata["deletionGracePeriodSeconds"] = 0
    }
  }

  /// The time in some seconds, or the last one that objects can name if it would be later.
  private func time(after seconds: Int64) -> Value {
    let now = target.stamp.seconds
    return .string(Timestamp.text(now + min(seconds, ProtobufTimestamp.range.upperBound - now)))
  }

  /// A pod as to be stopped within its time; nil if that is so already, and the request asks for no less.
  private func stopped(_ pod: Value) -> Value? {
    let asked = target.options.gracePeriodSeconds.map { $0 < 0 ? 1 : $0 }
    if let end = pod[path: "metadata", "deletionTimestamp"]?.text {
      let granted = pod.number("metadata", "deletionGracePeriodSeconds")
      if granted == 0 { return pod }
      guard let asked, asked < granted, let seconds = Timestamp.seconds(end) else { return nil }
      let times = ProtobufTimestamp.range
      // An end that is the last moment there is says nothing of the beginning.
      let isKnown = times.lowerBound..<times.upperBound ~= seconds
      return pod.withMetadata {
        $0["deletionTimestamp"] =
          isKnown
          ? .string(Timestamp.text(seconds - min(granted - asked, seconds - times.lowerBound)))
          : time(after: asked)
        $0["deletionGracePeriodSeconds"] = .integer(asked)
      }
    }
    let isRunning =
      !pod.text("spec", "nodeName").isEmpty
      && !["Succeeded", "Failed"].contains(pod.text("status", "phase"))
    let own = pod.number("spec", "terminationGracePeriodSeconds")
    let grace = isRunning ? asked ?? (own < 0 ? 1 : own) : 0
    return pod.withMetadata { metadata in
      metadata["deletionTimestamp"] = time(after: grace)
      metadata["deletionGracePeriodSeconds"] = .integer(grace)
      if let generation = metadata["generation"]?.integerValue {
        metadata["generation"] = .integer(generation &+ 1)
      }
    }
  }

  /// A namespace stays until its controller has removed what is in it.
  private func planNamespace(
    _ namespace: Value, _ current: StoredRecord
  ) throws(APIError) -> WritePlan {
    let finalizers = finalizers(of: namespace)
    let isMarked = namespace[path: "metadata", "deletionTimestamp"] != nil
    if isMarked, namespace.list("spec", "finalizers").isEmpty, finalizers.isEmpty {
      return removed(namespace, .delete)
    }
    if isMarked { return try kept(namespace, current) }
    let status = (namespace["status"] ?? .emptyObject).with("phase", "Terminating")
    return try kept(
      namespace.with("status", status).withMetadata {
        $0["deletionTimestamp"] = target.time
        $0["finalizers"] = finalizers.isEmpty ? nil : .array(finalizers)
      }, current)
  }
}
