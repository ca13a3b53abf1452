internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonTelemetry

extension ServerMetrics {
  func registerUpgrade(in registry: MetricRegistry) {
    let member = member
    registry.computed("keelson_feature_level", help: "The cluster's feature level.") {
      Double(member.level.rawValue)
    }
    registry.computed(
      "keelson_feature_level_newest", help: "The newest feature level of this member's release.",
      labels: [("release", ByteString(member.configuration.release))]
    ) { Double(member.configuration.newestLevel.rawValue) }
    registry.computed(
      "keelson_feature_level_wait_seconds",
      help:
        "The level rises when this is 0 on all members. It is -1 if no upgrade waits, or it is held."
    ) { Double(member.upgrades.secondsLeft ?? -1) }
  }
}
