struct DeviceClassStrategy: ResourceStrategy {
  var kinds: [String] { ["resource.k8s.io/DeviceClass"] }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
}
