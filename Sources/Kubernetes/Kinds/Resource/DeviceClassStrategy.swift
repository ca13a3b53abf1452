internal import APIMachinery
internal import Documents

struct DeviceClassStrategy: ResourceStrategy {
  var kinds: [String] { ["resource.k8s.io/DeviceClass"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }

}
