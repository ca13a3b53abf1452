public import APIMachinery
public import Documents
public import Primitives
public import Requests

/// Admission runs in this order:
///
/// 1. NamespaceLifecycle (`checkNamespace`), on create.
/// 2. The `mutate` step of each of the `plugins` below or, on update, of the `updatePlugins`.
/// 3. MutatingAdmissionPolicy, then MutatingAdmissionWebhook (`mutateDynamically`). If they change the object, step 2
///    runs again, followed by the policies and webhooks that ask for reinvocation.
/// 4. The kind's `ResourceStrategy` prepares and validates the object.
/// 5. The `validate` step of the same plugins.
/// 6. ValidatingAdmissionPolicy, then ValidatingAdmissionWebhook (`validateDynamically`).
/// 7. ResourceQuota (`chargeQuotas`).
extension AdmissionChain {
  /// The built-in plugins, in order, under the names that kube-apiserver has for them.
  private static let plugins: [any AdmissionPlugin] = [
    LimitRangerPlugin(),
    ServiceAccountPlugin(),
    TaintNodesByConditionPlugin(),
    PodSecurityPlugin(),
    PriorityPlugin(),
    DefaultTolerationSecondsPlugin(),
    DefaultStorageClassPlugin(),
    StorageObjectInUseProtectionPlugin(),
    RuntimeClassPlugin(),
    CertificateSubjectRestrictionPlugin(),
    DefaultIngressClassPlugin(),
    DeviceAccessPlugin(),
    PodTopologyLabelsPlugin(),
    NodeRestrictionPlugin(),
  ]

  /// The plugins of each resource, by `ResourceType.builtInIndex`. The last element is for custom resources.
  private static let pluginsByResource = (0...ResourceType.builtInKinds.count).map { index in
    plugins.filter { $0.resources?.contains { $0.builtInIndex == index } ?? true }
  }

  private static func plugins(for type: ResourceType) -> [any AdmissionPlugin] {
    pluginsByResource[type.builtInIndex ?? pluginsByResource.count - 1]
  }

  /// Returns the keys that admission reads for a new object. A key that ends with a slash is a prefix.
  /// - Parameter mayChange: whether policies or webhooks may make the object refer to other objects.
  public static func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool)
    -> [Bytes]
  {
    var keys = namespace(of: target)
    for plugin in plugins(for: target.type) {
      keys += plugin.requiredKeys(for: object, target, mayChange: mayChange)
    }
    return keys
  }

  /// Runs the mutating step of the built-in plugins on a new object.
  public func mutate(_ object: consuming Value) throws(APIError) -> Value {
    for plugin in Self.plugins(for: target.type) where settings.enables(plugin.name) {
      try plugin.mutate(&object, self)
    }
    return object
  }

  /// Runs the validating step of the built-in plugins, and returns their warnings.
  public func validate(_ object: Value) throws(APIError) -> [String] {
    var warnings: [String] = []
    for plugin in Self.plugins(for: target.type) where settings.enables(plugin.name) {
      warnings += try plugin.validate(object, self)
    }
    return warnings
  }
}

/// A built-in admission plugin. It can read only the records whose keys it returns from `requiredKeys`.
protocol AdmissionPlugin: Sendable {
  /// The name in flags; nil for a check that kube-apiserver always makes.
  var name: AdmissionPluginName? { get }
  /// The resources that the plugin handles; nil for all.
  var resources: [ResourceType]? { get }
  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes]
  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError)
  /// Returns warnings, or throws to reject the request.
  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [String]
}

extension AdmissionPlugin {
  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] { [] }
  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {}
  func validate(_ object: Value, _ chain: AdmissionChain) throws(APIError) -> [String] { [] }
}

extension Value {
  /// Modifies `spec`, if present. It is removed from the object during the change, to avoid a copy-on-write.
  mutating func withSpec(_ change: (inout Value.Object) throws(APIError) -> Void) throws(APIError) {
    guard case .object(var object) = self, case .object(var spec)? = object["spec"] else { return }
    self = .null
    object["spec"] = .null
    defer {
      object["spec"] = .object(spec)
      self = .object(object)
    }
    try change(&spec)
  }
}
