internal import APIMachinery
internal import Documents
internal import Primitives

struct DeviceClassStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["resource.k8s.io/DeviceClass"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }

  var typeChecks: TypeChecks { ["resource.v1.DeviceClassSpec": { $0.checkDeviceClass($1) }] }
}

extension RuleChecker {
  fileprivate mutating func checkDeviceClass(_ spec: Value) {
    checkDeviceSelectors(of: spec)
    eachLimited("config", of: spec, max: 32) { $0.checkDeviceConfiguration($1) }
    if let name = spec["extendedResourceName"]?.string,
      !Self.isExtended(name) || !NameRules.isQualifiedName("requests." + name)
    {
      invalid("extendedResourceName", name, ["must be a valid extended resource name"])
    }
  }
}
