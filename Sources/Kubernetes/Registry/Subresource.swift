internal import APIMachinery
internal import Admission
internal import Documents
internal import FieldManager
internal import Kinds
internal import Requests

/// The parts of objects that are written on their own.
enum Subresource {
  /// The object with a part of it changed.
  /// - Parameter name: the part; nil for the object as a whole.
  /// - Parameter proposed: an object with the new part.
  static func merged(
    _ name: String?, _ proposed: Value, into old: Value, _ target: WriteTarget
  ) throws(APIError) -> Value {
    switch name {
    case nil: return UnwrittenFields.kept(proposed, from: old, target.schema, "")
    case "status" where target.type.isCustom: return old.with("status", proposed["status"])
    case "status" where target.kind == SigningRequest.kind:
      return SigningRequestRules.changed(proposed, from: old, target.time)
    case "status": return UnwrittenFields.kept(proposed, from: old, target.schema, "status")
    case "scale":
      guard let paths = target.type.scalePaths(in: target.version) else { throw .unknownResource }
      return try Scale.applied(proposed, to: old, paths, name: target.name)
    case "finalize":
      return old.with(
        "spec", (old["spec"] ?? .emptyObject).with("finalizers", proposed["spec"]?["finalizers"]))
    case "approval":
      return SigningRequestRules.dated(
        UnwrittenFields.kept(proposed, from: old, target.schema, "approval"), from: old, target.time
      )
    case "ephemeralcontainers":
      return old.with(
        "spec",
        old["spec"]?.with("ephemeralContainers", proposed["spec"]?["ephemeralContainers"]))
    case "resize": return resized(old, proposed)
    default: throw .unknownResource
    }
  }

  // MARK: Pods

  /// The fields of pods that change only through a part of their own.
  static let podFields: [String: [String]] = [
    "ephemeralcontainers": ["ephemeralContainers"], "resize": ["containers", "initContainers"],
  ]

  /// Complains of containers for a look into a pod that go away, or are others than they were.
  static func lostContainers(from old: Value, to new: Value) -> [FieldError] {
    let containers = byName(new.list("spec", "ephemeralContainers"))
    return old.list("spec", "ephemeralContainers").compactMap { container in
      let name = container.text("name")
      let found = containers[name]
      if found == container { return nil }
      return .forbidden(
        "spec.ephemeralContainers",
        "existing ephemeral containers \"\(name)\" may not be "
          + (found == nil ? "removed" : "changed") + "\n")
    }
  }

  private static func byName(_ containers: [Value]) -> [String: Value] {
    Dictionary(containers.map { ($0.text("name"), $0) }) { first, _ in first }
  }

  /// A pod with other amounts for its containers.
  private static func resized(_ old: Value, _ proposed: Value) -> Value {
    guard var spec = old["spec"] else { return old }
    for list in ["containers", "initContainers"] {
      guard let containers = spec[list]?.elements else { continue }
      let wanted = byName(proposed.list("spec", list))
      spec = spec.with(
        list,
        .array(
          containers.map { container in
            guard let new = wanted[container.text("name")] else { return container }
            return container.with("resources", new["resources"])
              .with("resizePolicy", new["resizePolicy"])
          }))
    }
    return old.with("spec", spec)
  }
}
