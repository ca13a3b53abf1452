internal import APIMachinery
internal import Documents
internal import Primitives
internal import Requests

/// Sets a Pod's priority and preemption policy from its PriorityClass, or from the global default.
struct PriorityPlugin: AdmissionPlugin {
  var resources: [ResourceType]? { [.pods] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    [ResourceType.priorityClasses.prefix()]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    try object.withSpec { (spec) throws(APIError) in
      let classes = chain.objects(.priorityClasses)
      let name = spec["priorityClassName"]?.string ?? ""
      var found: Value?
      if name.isEmpty {
        found = classes.filter { $0["globalDefault"] == true }
          .min { $0.number("value") < $1.number("value") }
      } else {
        found = classes.first { $0.string("metadata", "name") == name }
        if found == nil { throw chain.forbidden("no PriorityClass with name \(name) was found") }
      }
      let priority = found?.number("value") ?? 0
      if let given = spec["priority"]?.integerValue, given != priority {
        throw chain.forbidden(
          "the integer value of priority (\(given)) must not be provided in pod spec; priority "
            + "admission controller computed \(priority) from the given PriorityClass name")
      }
      let policy =
        found?.string("preemptionPolicy", or: "PreemptLowerPriority") ?? "PreemptLowerPriority"
      if let given = spec["preemptionPolicy"]?.string, given != policy {
        throw chain.forbidden(
          "the string value of PreemptionPolicy (\(given)) must not be provided in pod spec; priority "
            + "admission controller computed \(policy) from the given PriorityClass name")
      }
      if let found { spec["priorityClassName"] = found[path: "metadata", "name"] }
      spec["priority"] = .integer(priority)
      spec["preemptionPolicy"] = .string(policy)
    }
  }
}
