internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A level of the Pod Security Standards in one Kubernetes version, as a namespace's labels select it.
struct PodSecurityStandard: Hashable, ByteStringConvertible {
  enum Level: Int, CaseIterable { case privileged, baseline, restricted }
  enum Mode: ByteString, CaseIterable { case enforce, audit, warn }

  static let prefix = "pod-security.kubernetes.io/"
  static let latest = Int.max

  private(set) var level = Level.privileged
  /// The minor version.
  private(set) var version = Self.latest

  init() {}

  /// Reads a default. An empty field means `privileged` or `latest`.
  init(level: ConfigurationField, version: ConfigurationField) throws {
    let (name, versionText) = try (level.string(), version.string())
    guard let parsedLevel = name.isEmpty ? .privileged : Self.level(name) else {
      throw level.failure("must be privileged, baseline or restricted")
    }
    guard let parsedVersion = versionText.isEmpty ? Self.latest : Self.version(versionText) else {
      throw version.failure(#"must be "latest" or "v1.x""#)
    }
    (self.level, self.version) = (parsedLevel, parsedVersion)
  }

  /// An invalid level enforces `restricted`, and neither audits nor warns. Without a label of its own, `warn` follows a
  /// stricter `enforce` label.
  init(_ mode: Mode, labels: Value?, defaults: [Mode: Self] = [:]) {
    let (name, versionText) = (
      labels?[Self.prefix + mode.rawValue]?.string, labels?[Self.versionLabel(mode)]?.string
    )
    self = defaults[mode] ?? Self()
    if let name { level = Self.level(name) ?? (mode == .enforce ? .restricted : .privileged) }
    if mode == .warn, name == nil,
      let enforced = Self.level(labels?.string(Self.prefix + "enforce") ?? ""),
      enforced.rawValue > level.rawValue
    {
      self = PodSecurityStandard(.enforce, labels: labels, defaults: defaults)
    }
    if let versionText { version = Self.version(versionText) ?? Self.latest }
  }

  var description: ByteString { "\(level):\(version == Self.latest ? "latest" : "v1.\(version)")" }

  /// Returns the errors in the version labels. The Namespace's strategy validates the levels.
  static func versionErrors(in labels: Value?) -> [FieldError] {
    Mode.allCases.map(versionLabel).compactMap { label in
      guard let text = labels?[label]?.string, version(text) == nil else { return nil }
      return .invalid(
        "\(\GenericObject.metadata.labels)[\(label)]", .string(text), #"must be "latest" or "v1.x""#
      )
    }
  }

  private static func versionLabel(_ mode: Mode) -> ByteString {
    "\(prefix)\(mode.rawValue)-version"
  }

  private static func level(_ name: ByteString) -> Level? {
    ["privileged", "baseline", "restricted"].firstIndex(of: name).flatMap(Level.init)
  }

  private static func version(_ text: ByteString) -> Int? {
    if text == "latest" { return latest }
    return UInt32(text.dropFirst(3)).flatMap { text == "v1.\($0)" ? Int($0) : nil }
  }

  /// Describes how a pod or a pod template violates the standard; nil if it complies.
  func violation(by pod: Value) -> ByteString? {
    let findings = PodSecurityControls.findings(in: pod, self).map {
      "\($0.control) (\($0.detail))"
    }
    return findings.isEmpty ? nil : "PodSecurity \"\(self)\": \(findings.joined(separator: ", "))"
  }
}
