internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct DeviceClassStrategy: ResourceStrategy {
  typealias Object = DeviceClass

  static let traits = KindTraits {
    $0.returnsDeletedObject = true
    $0.generation = .countsChanges
  }

  static let typeRules: [TypeRule] = [.check(DeviceClassSpec.self) { $0.checkDeviceClass($1) }]
}

extension RuleChecker {
  fileprivate mutating func checkDeviceClass(_ spec: DeviceClassSpec) {
    checkDeviceSelectors(of: spec)
    eachLimited(\.config, of: spec, max: 32) { $0.checkDeviceConfiguration($1) }
    if let name = spec.extendedResourceName, !Self.isExtended(name) {
      invalid(\.extendedResourceName, of: spec, "must be a valid extended resource name")
    }
  }
}
