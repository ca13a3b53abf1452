public import APIMachinery
public import Documents

/// What a status may say, whoever writes it.
public enum StatusRules {
  /// The counts of a workload's status; the later ones may not be more than the first.
  private static let counts: [String: [String]] = [
    "apps/Deployment": ["replicas", "updatedReplicas", "readyReplicas", "availableReplicas"],
    "apps/ReplicaSet": ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas"],
    "apps/StatefulSet": ["replicas", "readyReplicas", "currentReplicas", "updatedReplicas"],
    "/ReplicationController": [
      "replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas",
    ],
  ]

  /// All that is wrong with the status of an object.
  public static func errors(in object: Value, _ kind: String) -> [FieldError] {
    if kind == "/Service", object[path: "spec", "type"] != "LoadBalancer",
      !object.list("status", "loadBalancer", "ingress").isEmpty
    {
      return [
        .forbidden(
          "status.loadBalancer.ingress", "may only be used when `spec.type` is 'LoadBalancer'")
      ]
    }
    guard let fields = counts[kind] else { return [] }
    func count(_ field: String) -> Int64 { object.number("status", field) }
    func error(_ field: String, _ rule: String) -> FieldError {
      .invalid("status.\(field)", .integer(count(field)), rule)
    }
    var errors = (fields + ["unavailableReplicas", "observedGeneration"])
      .filter { count($0) < 0 }.map { error($0, "must be greater than or equal to 0") }
    for field in fields.dropFirst() where count(field) > count("replicas") {
      errors.append(error(field, "cannot be greater than status.replicas"))
    }
    if fields.contains("availableReplicas"), count("availableReplicas") > count("readyReplicas") {
      errors.append(error("availableReplicas", "cannot be greater than readyReplicas"))
    }
    return errors
  }
}
