internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// A minor release of Kubernetes whose default feature gates Keelson can apply.
public enum KubernetesRelease: Int, CaseIterable, Comparable, Sendable, CustomStringConvertible {
  case v1dot36 = 36
  case v1dot37

  public static let newest = v1dot37

  /// Accepts `1.36`, `v1.36.2` and the like. Fails for a release that is not supported.
  public init?(version: ByteString) {
    guard let (major, minor) = Self.numbers(of: version), major == 1 else { return nil }
    self.init(rawValue: minor)
  }

  public var description: String { "1.\(rawValue)" }

  /// Returns whether a component's version, such as `v1.38.0-rc.1`, is of a later minor release.
  public func isOlder(than version: ByteString) -> Bool {
    Self.numbers(of: version).map { $0 > (1, rawValue) } ?? false
  }

  private static func numbers(of version: ByteString) -> (major: Int, minor: Int)? {
    let numbers = version.split { !$0.isASCIIDigit }.compactMap { Int($0) }
    return numbers.count >= 2 ? (numbers[0], numbers[1]) : nil
  }

  public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}

/// A feature gate of kube-apiserver, with the kinds, fields and values that exist only while it is on.
public struct FeatureGate: Sendable {
  struct Field: Sendable {
    /// The name of the schema type that has the field.
    let owner: ByteString
    let name: ByteString
    /// If set, only this value needs the gate. It is rejected instead of dropped.
    let value: Value?

    init<View: ObjectView>(_ field: PartialKeyPath<View>, is value: Value? = nil) {
      owner = ByteString(View.schemaName.description)
      name = field.fieldNames[0]
      self.value = value
    }
  }

  public let name: ByteString
  /// The release before which the fields are unknown; nil if all supported releases have them.
  let addedIn: KubernetesRelease?
  /// The release from which the gate is on by default; nil if it is still off.
  let enabledIn: KubernetesRelease?
  let kinds: [ByteString]
  let fields: [Field]

  init(
    _ name: ByteString, addedIn: KubernetesRelease? = nil, enabledIn: KubernetesRelease? = nil,
    kinds: [ByteString] = [], _ fields: Field...
  ) {
    (self.name, self.addedIn, self.enabledIn) = (name, addedIn, enabledIn)
    (self.kinds, self.fields) = (kinds, fields)
  }

  func isEnabled(in release: KubernetesRelease) -> Bool { enabledIn.map { $0 <= release } ?? false }

  func isKnown(in release: KubernetesRelease) -> Bool { addedIn.map { $0 <= release } ?? true }
}
