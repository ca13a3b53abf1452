import KeelsonDocuments
import KeelsonPrimitives

/// The cases in which Keelson deliberately accepts or records more than kube-apiserver 1.34.
enum IntendedDifference: String {
  /// An update of only metadata or status is accepted, although the unchanged rest is invalid in a way that
  /// kube-apiserver does not ratchet.
  case invalidRest
  /// A map or list from which an apply removes everything stays empty, as in later releases, instead of becoming null.
  case emptiedByApply
  /// A map that is applied as `{}` again keeps its contents. kube-apiserver removes it if it holds an empty list,
  /// although the configuration still has it.
  case emptyMapAppliedAgain
  /// An object with a value of the wrong type keeps its `managedFields`, and can be repaired by an apply.
  case mistypedObject
  /// A write of the status neither takes nor releases the ownership of metadata, as in later releases.
  case metadataOfStatus

  /// Classifies different outcomes; nil if the difference is a bug.
  /// - Parameter current: the object before the request.
  /// - Parameter mayBeInvalid: whether that object may have been written under another schema, or may have got an
  ///   unvalidated default status.
  init?(
    here: ComparedServer.Outcome, there: ComparedServer.Outcome, of request: SampleRequest,
    current: Value?, mayBeInvalid: Bool
  ) {
    func rest(_ object: Value?) -> Value? { object?.with("metadata", nil).with("status", nil) }
    let isEmptied = there.causes.contains { cause in
      !here.causes.contains(cause)
        && (cause.hasSuffix(#"type object: "null""#) || cause.hasSuffix(#"type array: "null""#))
    }
    let isUntracked = there.response.elements?.first.map {
      $0[path: "metadata", "managedFields"] == nil
    }
    if request.type == ComparedServer.applyType, current != nil, isEmptied {
      self = .emptiedByApply
    } else if let current, Self.differOnlyInEmptyMaps(of: request, over: current, here, there) {
      self = .emptyMapAppliedAgain
    } else if there.message.hasPrefix("failed to create typed live object")
      || isUntracked == true && here.untracked.differences(from: there.untracked).isEmpty
    {
      self = .mistypedObject
    } else if mayBeInvalid, here.status == 200, there.status == 422,
      rest(current) == rest(here.response.elements?.first)
    {
      self = .invalidRest
    } else if request.path.contains("/status"), Self.differOnlyInOwnedMetadata(here, there) {
      self = .metadataOfStatus
    } else {
      return nil
    }
  }

  private static func differOnlyInEmptyMaps(
    of request: SampleRequest, over current: Value, _ here: ComparedServer.Outcome,
    _ there: ComparedServer.Outcome
  ) -> Bool {
    guard request.type == ComparedServer.applyType, let body = request.body else { return false }
    let kept = emptyMaps(in: body).filter { path in
      let members = current.value(at: path)?.object?.members ?? []
      return members.contains { $0.value == .array([]) }
        && here.stored.value(at: path) == current.value(at: path)
        && there.stored.value(at: path) != current.value(at: path)
    }
    if kept.isEmpty { return false }

    // The removal also raises the generation, and ends the ownership of other managers.
    func undone(_ object: Value) -> Value {
      object.resetting(kept + [["metadata", "generation"]], to: here.stored)
    }
    var expected = there.untracked
    expected.response = .array((expected.response.elements ?? []).map(undone))
    expected.stored = undone(expected.stored)
    return here.untracked.differences(from: expected).isEmpty
  }

  private static func emptyMaps(in value: Value, at path: [ByteString] = []) -> [[ByteString]] {
    if value == .emptyObject { return [path] }
    return (value.object?.members ?? []).flatMap { emptyMaps(in: $0.value, at: path + [$0.name]) }
  }

  private static func differOnlyInOwnedMetadata(
    _ here: ComparedServer.Outcome, _ there: ComparedServer.Outcome
  ) -> Bool {
    func owned(_ outcome: ComparedServer.Outcome) -> [ByteString] {
      outcome.stored.list("metadata", "managedFields")
        .map { $0.with(path: ["fieldsV1", "f:metadata"], nil) }
        .filter { $0["fieldsV1"] != .emptyObject }.map(\.jsonText).sorted()
    }
    if there.status == 409, here.status == 200 {
      return there.message.contains(".metadata.") && !there.message.contains(".status")
    }
    return here.untracked.differences(from: there.untracked).isEmpty && owned(here) == owned(there)
  }
}
