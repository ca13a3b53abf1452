internal import APIMachinery
internal import Documents

struct CSIDriverStrategy: ResourceStrategy {
  var kinds: [String] { ["storage.k8s.io/CSIDriver"] }
  var allowsUnconditionalUpdate: Bool { false }
  var returnsDeletedObject: Bool { true }
  var cells: [String: Cell] { Cells.csiDriverCells }

  func warnings(for object: Value, isNew: Bool) -> [String] {
    guard object[path: "spec", "tokenRequests"] != nil,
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

  var fieldRules: FieldRules { ["storage.v1.TokenRequest": ["audience": .custom]] }

  var typeRules: TypeChecks {
    [
      "storage.v1.CSIDriverSpec": { checker, driver in
        for mode in driver["volumeLifecycleModes"]?.elements ?? []
        where mode != "Persistent" && mode != "Ephemeral" {
          checker.unsupported("volumeLifecycleModes", mode, ["Persistent", "Ephemeral"])
        }
      }
    ]
  }
}

extension Cells {
  fileprivate static let csiDriverCells: [String: Cell] = [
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
