internal import APIMachinery
internal import Documents

struct StatefulSetStrategy: ResourceStrategy {
  var kinds: [String] { ["apps/StatefulSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: String? { "Pod names and hostnames" }
  var podTemplatePath: [String]? { ["spec", "template"] }
  var cells: [String: Cell] { Cells.statefulSetCells }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    let changeable: Set = [
      "replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
      "persistentVolumeClaimRetentionPolicy", "minReadySeconds", "volumeClaimTemplates",
    ]
    var changed = changedFields(old["spec"], new["spec"], except: changeable)
    // The status of claim templates is ignored, because the server defaults it.
    let claims = { (set: Value) in
      set.list("spec", "volumeClaimTemplates").map { claim -> Value in
        guard case .object(var object) = claim else { return claim }
        object["status"] = nil
        return .object(object)
      }
    }
    if claims(old) != claims(new) { changed.append("volumeClaimTemplates") }
    if changed.isEmpty { return [] }
    return forbiddenUpdate(
      "spec",
      "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
        + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
        + "'minReadySeconds' are forbidden", changed: changed)
  }

  func validateStatus(of object: Value) -> [FieldError] {
    validateReplicaCounts(
      of: object, ["replicas", "readyReplicas", "currentReplicas", "updatedReplicas"])
  }

  var defaults: DefaultValues {
    [
      "apps.v1.StatefulSetSpec": [
        "replicas": 1, "revisionHistoryLimit": 10, "podManagementPolicy": "OrderedReady",
        "persistentVolumeClaimRetentionPolicy": .emptyObject,
      ],
      "apps.v1.StatefulSetUpdateStrategy": ["type": "RollingUpdate"],
      "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
        "whenDeleted": "Retain", "whenScaled": "Retain",
      ],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "apps.v1.RollingUpdateStatefulSetStrategy": { update, _ in update["maxUnavailable"] = nil },
      "apps.v1.StatefulSetUpdateStrategy": { strategy, _ in
        defaultRollingUpdate(&strategy, ["partition": 0])
      },
      "apps.v1.StatefulSetSpec": { set, _ in setClaimTemplateKinds(&set) },
    ]
  }

  var fieldRules: FieldRules {
    [
      "apps.v1.RollingUpdateStatefulSetStrategy": ["partition": .nonNegative],
      "apps.v1.StatefulSetSpec": [
        "replicas": .nonNegative, "minReadySeconds": .nonNegative,
        "revisionHistoryLimit": .nonNegative, "podManagementPolicy": .custom, "serviceName": .label,
      ],
      "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
        "whenDeleted": .oneOf(["Retain", "Delete"]), "whenScaled": .oneOf(["Retain", "Delete"]),
      ],
    ]
  }

  var typeRules: TypeChecks { ["apps.v1.StatefulSetSpec": { $0.checkStatefulSet($1) }] }

  /// Sets `apiVersion` and `kind` in the claim templates, as kube-apiserver's responses have them.
  private func setClaimTemplateKinds(_ set: inout Value.Object) {
    guard let claims = set["volumeClaimTemplates"]?.elements else { return }
    set["volumeClaimTemplates"] = .array(
      claims.map { claim in
        guard case .object(var object) = claim else { return claim }
        object["apiVersion"] = "v1"
        object["kind"] = "PersistentVolumeClaim"
        return .object(object)
      })
  }
}

extension RuleChecker {
  mutating func checkStatefulSet(_ spec: Value) {
    checkWorkload(spec, isStrict: true)
    let management = spec["podManagementPolicy"]
    if management != "OrderedReady", management != "Parallel" {
      invalid("podManagementPolicy", management, "must be 'OrderedReady' or 'Parallel'")
    }
    let strategy = spec["updateStrategy"] ?? .emptyObject
    switch strategy["type"]?.string {
    case "RollingUpdate": break
    case "OnDelete":
      if let update = strategy["rollingUpdate"] {
        invalid(
          "updateStrategy.rollingUpdate", update,
          "only allowed for updateStrategy 'RollingUpdate'")
      }
    default:
      invalid("updateStrategy", strategy["type"], "must be 'RollingUpdate' or 'OnDelete'")
    }
  }
}

extension Cells {
  fileprivate static let statefulSetCells: [String: Cell] = joined(
    template, ["Ready": { object, _ in readyOfDesired(object) }])
}
