internal import APIMachinery
internal import Documents
internal import Primitives

struct ResourceSliceStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["resource.k8s.io/ResourceSlice"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [ByteString: Cell] { Cells.resourceSliceCells }
  var immutableFields: [ImmutableField<Value>] {
    [.init("spec.pool.name"), .init("spec.driver"), .init("spec.nodeName")]
  }

  /// Sets the time of the taints that have none.
  func prepareForCreate(_ object: inout Value.Object, now: Value) {
    guard let spec = object["spec"], let devices = spec["devices"]?.elements else { return }
    let stamped = devices.map { device in
      guard let taints = device["taints"]?.elements else { return device }
      return device.with(
        "taints", .array(taints.map { $0.with("timeAdded", $0["timeAdded"] ?? now) }))
    }
    object["spec"] = spec.with("devices", .array(stamped))
  }

  func prepareForUpdate(_ object: inout Value.Object, from old: Value, now: Value) {
    prepareForCreate(&object, now: now)
  }

  func warnings(for object: Value, isNew: Bool) -> [ByteString] {
    let driver = object.string("spec", "driver")
    if driver == driver.lowercased() { return [] }
    return [
      "spec.driver: driver names should be lowercase; \(GoText.quoted(driver)) contains uppercase characters"
    ]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    apiVersion == "resource.k8s.io/v1" ? selectable("spec.driver", "spec.nodeName") : nil
  }

  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
    "field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: \(name)"
  }

  var defaults: DefaultValues { ["resource.v1.Counter resource.v1.DeviceCapacity": ["value": "0"]] }

  var computedDefaults: DefaultFunctions {
    [
      "resource.v1.Device": { device, _ in device["nodeAllocatableResourceMappings"] = nil },
      "resource.v1.DeviceAttribute": { attribute, _ in
        for list in ["bools", "ints", "strings", "versions"] { attribute[list] = nil }
      },
    ]
  }

  var typeChecks: TypeChecks { ["resource.v1.ResourceSliceSpec": { $0.checkResourceSlice($1) }] }
}

extension Cells {
  fileprivate static let resourceSliceCells: [ByteString: Cell] = [
    "Node": { object, _ in object.string("spec", "nodeName", or: unset) },
    "Driver": { object, _ in object.string("spec", "driver") },
    "Pool": { object, _ in object.string("spec", "pool", "name") },
  ]
}
