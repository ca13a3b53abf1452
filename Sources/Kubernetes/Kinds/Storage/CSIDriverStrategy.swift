internal import APIMachinery
internal import Documents
internal import Primitives

struct CSIDriverStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["storage.k8s.io/CSIDriver"] }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [ByteString: Cell] { Cells.csiDriverCells }

  /// Drops the field behind the gate VolumeLimitScaling.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    drop(disabled: "preventPodSchedulingIfMissing", in: "spec", of: &object, nil)
  }

  /// A new CSIDriver has no generation, but updates are counted.
  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    drop(disabled: "preventPodSchedulingIfMissing", in: "spec", of: &object, old)
    if object["spec"] != old["spec"] { incrementGeneration(of: &object, from: old) }
  }

  func validateUpdate(from old: Value, to new: Value) -> [FieldError] {
    RuleChecker.collect(new) { checker in
      // kube-apiserver misspells the first field in its error.
      for (field, shown) in [
        ("attachRequired", "attachedRequired"), ("volumeLifecycleModes", "volumeLifecycleModes"),
      ] {
        checker.immutable(
          "spec.\(shown)", from: old[path: "spec", field], to: new[path: "spec", field])
      }
    }
  }

  func warnings(for object: Value, replacing old: Value?) -> [ByteString] {
    guard let requests = object[path: "spec", "tokenRequests"],
      requests != old?[path: "spec", "tokenRequests"],
      object[path: "spec", "serviceAccountTokenInSecrets"] == nil
    else { return [] }
    return [
      "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to "
        + "prevent possible logging of tokens in volume attributes"
    ]
  }

  var defaults: DefaultValues {
    [
      "storage.v1.CSIDriverSpec": [
        "attachRequired": true, "podInfoOnMount": false, "storageCapacity": false,
        "fsGroupPolicy": "ReadWriteOnceWithFSType", "requiresRepublish": false,
        "volumeLifecycleModes": .array(["Persistent"]), "seLinuxMount": false,
      ]
    ]
  }

  var fieldRules: FieldRules {
    [
      "storage.v1.TokenRequest": ["audience": .custom],
      "storage.v1.CSIDriverSpec": [
        "fsGroupPolicy": .alwaysOneOf(["File", "None", "ReadWriteOnceWithFSType"]),
        "volumeLifecycleModes": .listOf(["Persistent", "Ephemeral"]),
      ],
    ]
  }

  var typeChecks: TypeChecks { ["storage.v1.CSIDriverSpec": { $0.checkCSIDriver($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkCSIDriver(_ spec: Value) {
    var audiences: Set<Value?> = []
    each("tokenRequests", of: spec) { checker, _, request in
      guard audiences.insert(request["audience"]).inserted else {
        return checker.duplicate("audience", request["audience"])
      }
      guard let seconds = request["expirationSeconds"]?.integerValue,
        !(600...1 << 32).contains(seconds)
      else { return }
      let bound = seconds < 600 ? "less than 10 minutes" : "larger than 2^32 seconds"
      checker.invalid("expirationSeconds", .integer(seconds), "may not specify a duration \(bound)")
    }
    let period = "nodeAllocatableUpdatePeriodSeconds"
    if spec.number(period, or: 10) < 10 {
      invalid(period, spec[period], "must be greater than or equal to 10 seconds")
    }
    let secrets = "serviceAccountTokenInSecrets"
    if spec[secrets] != nil, spec["tokenRequests"] == nil {
      invalid(secrets, spec[secrets], "\(secrets) is set but no tokenRequests are specified")
    }
  }
}

extension Cells {
  fileprivate static let csiDriverCells: [ByteString: Cell] = [
    "AttachRequired": { object, _ in boolValue(object[path: "spec", "attachRequired"], or: true)
    },
    "PodInfoOnMount": { object, _ in boolValue(object[path: "spec", "podInfoOnMount"], or: false)
    },
    "StorageCapacity": { object, _ in
      boolValue(object[path: "spec", "storageCapacity"], or: false)
    },
    "TokenRequests": { object, _ in
      let requests = object.list("spec", "tokenRequests").map { $0.string("audience") }
      return requests.isEmpty ? unset : requests.joined(separator: ",")
    },
    "RequiresRepublish": { object, _ in
      boolValue(object[path: "spec", "requiresRepublish"], or: false)
    },
    "Modes": { object, _ in
      list(object.list("spec", "volumeLifecycleModes").map(GoText.text))
    },
  ]
}
