internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Removes the defaults that earlier releases wrote into pod and job templates, but kube-apiserver does not.
///
/// A value is removed only if pods get it by default anyway, the last applied manifest did not set it, and the object
/// has no `managedFields`.
enum LegacyDefaults {

  /// Returns the object without legacy defaults. `original` is its last applied configuration.
  static func removed(from existing: Value, _ original: Value?, _ type: ResourceType) -> Value {
    guard let original, existing[path: "metadata", "managedFields"] == nil,
      let path = type.strategy.traits.podTemplatePath, type.strategy.traits.hasMutableTemplate
    else { return existing }
    return changed(existing, original, path[...]) { template, applied in
      if path[1] == "template" { return pods(template, applied) }
      return changed(template, applied, ["spec"]) { job, applied in
        let rest = without(jobDefaults, in: job, applied)
        return changed(rest, applied, ["template"], pods)
      }
    }
  }

  /// Transforms the value at a path, given the value at the same path in the applied configuration.
  private static func changed(
    _ value: Value, _ applied: Value, _ path: ArraySlice<ByteString>,
    _ change: (Value, Value) -> Value
  ) -> Value {
    guard let name = path.first else { return change(value, applied) }
    guard let inner = value[name], let own = applied[name] else { return value }
    return value.with(name, changed(inner, own, path.dropFirst(), change))
  }

  private static let jobDefaults: Value.Object = [
    "completions": 1, "parallelism": 1, "backoffLimit": 6, "completionMode": "NonIndexed",
    "suspend": false, "podReplacementPolicy": "TerminatingOrFailed",
  ]

  /// Removes the members that have their default value and were not applied.
  private static func without(
    _ defaults: Value.Object, in value: Value, _ applied: Value
  ) -> Value {
    guard case .object(var object) = value else { return value }
    for member in defaults.members
    where object[member.name] == member.value && applied[member.name] == nil {
      object[member.name] = nil
    }
    return .object(object)
  }

  private static func pods(_ template: Value, _ applied: Value) -> Value {
    changed(template, applied, ["spec"]) { spec, applied in
      var spec = without(["enableServiceLinks": true], in: spec, applied)
      for list in ["containers", "initContainers"] {
        spec = changed(spec, applied, [list]) { containers, applied in
          .array(
            (containers.elements ?? []).map { container in
              let own = applied.elements?.first { $0["name"] == container["name"] }
              return own.map { self.container(container, $0) } ?? container
            })
        }
      }
      return spec
    }
  }

  private static func container(_ container: Value, _ applied: Value) -> Value {
    guard case .object(var object) = container else { return container }
    if case .object(var resources)? = object["resources"],
      let limits = resources["limits"]?.object, let requests = resources["requests"]
    {
      let requested = applied[path: "resources", "requests"] ?? .emptyObject
      let rest = without(limits, in: requests, requested)
      resources["requests"] = rest == .emptyObject ? nil : rest
      object["resources"] = .object(resources)
    }
    if let ports = object["ports"]?.elements {
      object["ports"] = .array(
        ports.map { port in
          let own = applied["ports"]?.elements?.first {
            $0["containerPort"] == port["containerPort"]
          }
          guard let own, let number = port["containerPort"] else { return port }
          return without(["hostPort": number], in: port, own)
        })
    }
    return .object(object)
  }
}
