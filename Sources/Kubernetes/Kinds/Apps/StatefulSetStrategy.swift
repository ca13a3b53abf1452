internal import APIMachinery
internal import Documents
internal import Primitives

struct StatefulSetStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["apps/StatefulSet"] }
  var generation: GenerationPolicy { .countsChanges }
  var nameRule: NameRules.Rule { .label }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var cells: [ByteString: Cell] { Cells.statefulSetCells }

  /// Drops `maxUnavailable`, whose feature gate is off. This happens after defaulting, so its manager still owns it.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    let path = ["updateStrategy", "rollingUpdate", "maxUnavailable"]
    guard let spec = object["spec"], spec.value(at: path) != nil else { return }
    object["spec"] = spec.with(path: path[...], nil)
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    prepareForCreate(&object, now: now)
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    let changeable: Set = [
      "replicas", "ordinals", "template", "updateStrategy", "revisionHistoryLimit",
      "persistentVolumeClaimRetentionPolicy", "minReadySeconds",
    ]
    let changed = changedFields(old["spec"], new["spec"], except: changeable)
    if changed.isEmpty { return [] }
    return forbiddenUpdate(
      "spec",
      "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', "
        + "'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and "
        + "'minReadySeconds' are forbidden", changed: changed)
  }

  func validateStatus(of object: Value) -> [FieldError] {
    let errors =
      validateReplicaCounts(
        of: object, ["replicas", "readyReplicas", "currentReplicas", "updatedReplicas"])
      + validateCounters(of: object, ["availableReplicas"])
    let available = object.number("status", "availableReplicas")
    return errors
      + ["replicas", "readyReplicas"].filter { available > object.number("status", $0) }.map {
        .invalid(
          "status.availableReplicas", .integer(available), "cannot be greater than status.\($0)")
      }
  }

  func validate(_ subresource: ByteString, from old: Value, to new: Value) -> [FieldError] {
    subresource == "status" ? validateCollisionCount(from: old, to: new) : []
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    if object.number("spec", "revisionHistoryLimit") >= 0 { return [] }
    return [
      "spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended"
    ]
  }

  var defaults: DefaultValues {
    [
      "apps.v1.StatefulSetSpec": [
        "replicas": 1, "revisionHistoryLimit": 10, "podManagementPolicy": "OrderedReady",
        "persistentVolumeClaimRetentionPolicy": .emptyObject,
      ],
      "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
        "whenDeleted": "Retain", "whenScaled": "Retain",
      ],
    ]
  }

  var computedDefaults: DefaultFunctions {
    [
      "apps.v1.StatefulSetUpdateStrategy": { strategy, _ in
        // An explicit type without `rollingUpdate` stays as it is.
        if strategy["type"] != nil, strategy["rollingUpdate"] == nil { return }
        if strategy["type"] == nil { strategy["type"] = "RollingUpdate" }
        defaultRollingUpdate(&strategy, ["partition": 0])
      },
      "apps.v1.StatefulSetSpec": { set, _ in setClaimTemplateKinds(&set) },
    ]
  }

  var fieldRules: FieldRules {
    [
      "apps.v1.StatefulSetOrdinals": ["start": .nonNegative],
      "apps.v1.StatefulSetSpec": [
        "replicas": .nonNegative, "minReadySeconds": .nonNegative,
        "podManagementPolicy": .custom, "serviceName": .custom,
      ],
      "apps.v1.StatefulSetPersistentVolumeClaimRetentionPolicy": [
        "whenDeleted": .oneOf(["Retain", "Delete"]), "whenScaled": .oneOf(["Retain", "Delete"]),
      ],
    ]
  }

  var typeChecks: TypeChecks { ["apps.v1.StatefulSetSpec": { $0.checkStatefulSet($1) }] }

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
    if !checkWorkloadSelector(spec, of: "statefulset") {
      invalid("selector", spec["selector"], "invalid label selector")
      skippedFields.append("template")
    }
    if spec["selector"] == nil { required("selector") }
    checkPodsKeepRunning(spec, of: "StatefulSet")
    if isNew {
      check(spec["serviceName"], .label, at: "serviceName")
    } else {
      skippedFields.append("volumeClaimTemplates")
    }
    let management = spec["podManagementPolicy"]
    if management != "OrderedReady", management != "Parallel" {
      invalid("podManagementPolicy", management, "must be 'OrderedReady' or 'Parallel'")
    }
    let strategy = spec["updateStrategy"] ?? .emptyObject
    switch strategy["type"]?.string {
    case "RollingUpdate":
      check(
        strategy[path: "rollingUpdate", "partition"], .nonNegative,
        at: "updateStrategy.rollingUpdate.partition")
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
  fileprivate static let statefulSetCells: [ByteString: Cell] = joined(
    template, ["Ready": { object, _ in readyOfDesired(object) }])
}
