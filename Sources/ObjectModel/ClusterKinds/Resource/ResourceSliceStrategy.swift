internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct ResourceSliceStrategy: SelectorStrategy {
  typealias Object = ResourceSlice

  static let traits = KindTraits {
    $0.returnsDeletedObject = true
    $0.generation = .countsChanges
  }

  static let immutableFields: [Object.Field] = [\.spec.pool.name, \.spec.driver, \.spec.nodeName]

  /// Sets the time of the taints that have none.
  func prepareForCreate(_ object: inout ResourceSlice, now: ByteString) {
    object.spec.devices.updateEach { $0.taints.updateEach { $0.timeAdded = $0.timeAdded ?? now } }
  }

  func prepareForUpdate(_ object: inout ResourceSlice, from old: ResourceSlice, now: ByteString) {
    prepareForCreate(&object, now: now)
  }

  func warnings(for object: ResourceSlice, replacing old: ResourceSlice?) -> [ByteString] {
    let driver = object.spec.driver
    if driver == driver.lowercased() { return [] }
    return [
      "\(\Object.spec.driver): driver names should be lowercase; \(GoText.quoted(driver)) contains uppercase characters"
    ]
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    apiVersion == "resource.k8s.io/v1"
      ? selectable(\.spec.driver, \.spec.nodeName, \.spec.pool.name) : nil
  }

  func unsupportedSelectorMessage(_ name: ByteString) -> ByteString {
    "field label not supported for resource.k8s.io/v1, Kind=ResourceSlice: \(name)"
  }

  static let typeRules: [TypeRule] = [
    .defaults(Counter.self, also: DeviceCapacity.self, values: [\.value: "0"]),
    .check(ResourceSliceSpec.self) { $0.checkResourceSlice($1) },
  ]
}

extension ResourceSliceStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<ResourceSlice>] = [
    "Node": { object, _ in Cells.text(object.spec.nodeName, or: Cells.unset) },
    "Driver": { object, _ in object.spec.driver },
    "Pool": { object, _ in object.spec.pool.name },
  ]
}
