internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonKubernetesAPI
internal import KeelsonPrimitives
internal import KeelsonProxy
internal import KeelsonRegistry
internal import KeelsonRequests
internal import KeelsonKubernetesWebhooks

/// Parses the flags for admission, served APIs and Service ranges.
extension KubernetesOptions {
  init(_ values: FlagValues) throws(FlagError) {
    self.init()
    proxy = try ProxyOptions(values)
    let configured = try Self.configuredAdmission(values)
    webhookCredentials = try WebhookFlags.credentials(in: configured)
    admission = configured.settings
    admission.allowsPrivileged = values.flag("allow-privileged")
    admission.volumeGraceSeconds = try Self.volumeGraceSeconds(values)
    admission.callsWebhooksForReviews = try APIServerFeatureGates.callWebhooksForReviews(
      values.list("feature-gates"))
    admission.disabledPlugins = try Self.disabledPlugins(values)
    admission.enabledPlugins = Self.plugins(named: values.list("enable-admission-plugins"))
    if admission.enables(.eventRateLimit), admission.eventRateLimits.isEmpty {
      throw FlagError(description: "EventRateLimit needs limits in --admission-control-config-file")
    }
    runtimeConfig = try Self.runtimeConfig(values.list("runtime-config"))
    if values.isGiven("service-cluster-ip-range") {
      serviceRanges.cidrs = try Self.cidrs(values.list("service-cluster-ip-range")).map(
        ByteString.init)
    }
    if values.isGiven("service-node-port-range") {
      serviceRanges.ports = try Self.ports(values.text("service-node-port-range"))
    }
  }

  // MARK: Admission

  /// kube-apiserver's plugins that do nothing for the APIs that Keelson serves.
  private static let idlePlugins = [
    "AlwaysAdmit", "JobValidation", "PodGroupProtection",
    "PodGroupWorkloadExists",
  ]
  /// Its plugins that Keelson lacks. They can only be disabled.
  private static let missingPlugins = [
    "AlwaysDeny", "ExtendedResourceToleration", "ImagePolicyWebhook",
    "LimitPodHardAntiAffinityTopology",
    "NamespaceAutoProvision", "NamespaceExists",
    "PodNodeSelector", "PodTolerationRestriction",
  ]

  private static func configuredAdmission(_ values: FlagValues) throws(FlagError)
    -> AdmissionConfiguration
  {
    let flag = "admission-control-config-file"
    let path = values.text(flag)
    if path.isEmpty { return AdmissionConfiguration() }
    return try ConfigurationFile.parse(path, flag: flag) { text in
      try AdmissionConfiguration(text) { file in
        try ConfigurationFile.bytes(
          of: ConfigurationFile.path(String(file), besides: path), flag: flag)
      }
    }
  }

  private static func volumeGraceSeconds(_ values: FlagValues) throws(FlagError) -> Int64 {
    let nanoseconds = values.nanoseconds("volume-grace-period")
    guard nanoseconds == 0 || nanoseconds >= 1_000_000_000 else {
      throw FlagError(description: "--volume-grace-period must be 0, or at least 1s")
    }
    if nanoseconds > 0, values.isGiven("volume-grace-period"),
      values.list("listen-kube-urls").isEmpty
    {
      throw FlagError(
        description: "--volume-grace-period needs --listen-kube-urls. Behind a kube-apiserver, run"
          + " 'keelsonctl kube hold-volumes'")
    }
    return nanoseconds / 1_000_000_000
  }

  private static func disabledPlugins(_ values: FlagValues) throws(FlagError) -> Set<
    AdmissionPluginName
  > {
    let (enabled, disabled) = (
      values.list("enable-admission-plugins"), values.list("disable-admission-plugins")
    )
    let known =
      AdmissionPluginName.allCases.map { String($0.rawValue) } + idlePlugins + missingPlugins
    for name in enabled + disabled where !known.contains(name) {
      throw FlagError(
        description:
          "unknown admission plugin \(name); did you mean \(FlagValues.nearest(to: name, among: known))?"
      )
    }
    for name in enabled {
      if missingPlugins.contains(name) {
        throw FlagError(description: "the admission plugin \(name) is not supported")
      }
      if disabled.contains(name) {
        throw FlagError(
          description:
            "\(name) is in both --enable-admission-plugins and --disable-admission-plugins")
      }
    }
    return plugins(named: disabled)
  }

  private static func plugins(named names: [String]) -> Set<AdmissionPluginName> {
    Set(names.compactMap { AdmissionPluginName(rawValue: ByteString($0)) })
  }

  // MARK: Served APIs

  private static func runtimeConfig(_ entries: [String]) throws(FlagError) -> RuntimeConfig {
    var settings: [String: Bool] = [:]
    for entry in entries {
      let sides = entry.split(separator: "=", maxSplits: 1).map(String.init)
      guard let key = sides.first,
        let isServed = sides.count == 2 ? FlagValues.boolean(sides[1]) : true
      else {
        throw FlagError(description: "--runtime-config: \"\(entry)\" is not API=true or API=false")
      }
      settings[key] = isServed
    }
    for key in ["api/beta", "api/alpha"] where settings[key] == true {
      throw FlagError(
        description: "--runtime-config: \(key)=true is not supported: name each GROUP/VERSION")
    }
    var config = RuntimeConfig()
    config.servesOthers = settings["api/ga"] ?? settings["api/all"] ?? true
    let wildcards = ["api/all", "api/ga", "api/beta", "api/alpha", "api/legacy"]
    for (key, isServed) in settings.sorted(by: { $0.key < $1.key }) where !wildcards.contains(key) {
      if RemovedAPIVersions.contains(key) { continue }
      var parts = key.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      if parts[0] == "v1" { parts.insert("", at: 0) } else if parts[0] == "api" { parts[0] = "" }
      guard (2...3).contains(parts.count) else {
        throw FlagError(
          description: "--runtime-config: \"\(key)\" is not GROUP/VERSION or GROUP/VERSION/RESOURCE"
        )
      }
      // A version that is not stable is served only with a setting.
      var table = ResourceTable.kubernetes
      table.runtimeConfig.settings[ByteString(parts.prefix(2).joined(separator: "/"))] = true
      let served = table.served(group: ByteString(parts[0]), version: ByteString(parts[1]))
      if served.contains(where: { parts.count == 2 || $0.name == ByteString(parts[2]) }) {
        config.settings[ByteString(parts.joined(separator: "/"))] = isServed
      } else if isServed || !parts[1].contains("alpha") && !parts[1].contains("beta") {
        // Disabling a misspelled API would leave the intended one on.
        throw FlagError(description: "--runtime-config: \(key) is not an API that Keelson serves")
      }
    }
    return config
  }

  // MARK: Service ranges

  private static func cidrs(_ texts: [String]) throws(FlagError) -> [String] {
    let ranges = texts.compactMap { IPRange(ByteString($0)) }
    guard !ranges.isEmpty, ranges.count == texts.count,
      Set(ranges.map(\.address.isVersion6)).count == ranges.count,
      ranges.allSatisfy({ $0.length > 0 && $0.address.bitCount - $0.length >= 3 })
    else {
      throw FlagError(
        description:
          "--service-cluster-ip-range is \"\(texts.joined(separator: ","))\"; a CIDR with at least 8 addresses is"
          + " expected, or one for IPv4 and one for IPv6")
    }
    return ranges.map { "\($0.network.text)/\($0.length)" }
  }

  /// Parses `PORT`, `FIRST-LAST` or `FIRST+OFFSET`.
  private static func ports(_ text: String) throws(FlagError) -> ClosedRange<Int64> {
    let parts = text.split(omittingEmptySubsequences: false) { $0 == "-" || $0 == "+" }
    let numbers = parts.compactMap { UInt16($0).map(Int64.init) }
    if numbers.count == parts.count, numbers.count <= 2, let first = numbers.first,
      let second = numbers.last
    {
      let last = text.contains("+") ? first + second : second
      if first > 0, first <= last, last <= 65_535 { return first...last }
    }
    throw FlagError(
      description:
        "--service-node-port-range is \"\(text)\"; a range such as 30000-32767 is expected")
  }
}
