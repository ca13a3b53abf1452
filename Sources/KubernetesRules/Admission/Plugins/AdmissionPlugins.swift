public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
public import KeelsonRequests

/// Admission runs in this order, for objects and also for bindings, evictions, token requests,
/// reviews and CONNECT:
///
/// 1. The `check…` and `mutate` steps of the `plugins` below.
/// 2. MutatingAdmissionPolicy, then MutatingAdmissionWebhook (`mutateDynamically`). If they change
///    a new object, step 1 runs again, followed by those that ask for reinvocation.
/// 3. The kind's own preparation and validation.
/// 4. The `validate` step of the `plugins`.
/// 5. ValidatingAdmissionPolicy, then ValidatingAdmissionWebhook (`validateDynamically`).
/// 6. ResourceQuota (`chargeQuotas`).
extension AdmissionChain {
  /// kube-apiserver's built-in plugins, in its order and under its names, and then Keelson's own.
  private static let plugins: [any AdmissionPlugin] = [
    NamespaceLifecyclePlugin(),
    LimitRangerPlugin(),
    ServiceAccountPlugin(),
    NodeRestrictionPlugin(),
    TaintNodesByConditionPlugin(),
    AlwaysPullImagesPlugin(),
    PodSecurityPlugin(),
    PriorityPlugin(),
    DefaultTolerationSecondsPlugin(),
    EventRateLimitPlugin(),
    DefaultStorageClassPlugin(),
    StorageObjectInUseProtectionPlugin(),
    OwnerReferencesPlugin(),
    PersistentVolumeClaimResizePlugin(),
    RuntimeClassPlugin(),
    CertificateSignerPlugin.approval,
    CertificateSignerPlugin.signing,
    ClusterTrustBundleAttestPlugin(),
    PodCertificateSigningPlugin(),
    CertificateSubjectRestrictionPlugin(),
    DefaultIngressClassPlugin(),
    DenyServiceExternalIPsPlugin(),
    DeviceAccessPlugin(),
    PodTopologyLabelsPlugin(),
    PodResizePlugin(),
    VolumeHoldPlugin(),
  ]

  private static let onCreate = PluginTable(plugins) { $0.creates }
  private static let onUpdate = PluginTable(plugins) { $0.updates }
  private static let onDelete = PluginTable(plugins) { _ in [""] }

  // MARK: Creates

  /// Returns the keys that admission reads for a create. A key that ends with a slash is a prefix.
  /// - Parameter mayChange: whether policies or webhooks may make the object refer to others.
  public static func requiredKeys(
    for object: Value, _ target: WriteTarget, _ subresource: ByteString?, mayChange: Bool
  ) -> [Bytes] {
    var keys = namespace(of: target)
    for plugin in onCreate[target.type, subresource] {
      keys += plugin.requiredKeys(for: object, target, mayChange: mayChange)
    }
    return keys
  }

  public func mutate(_ object: consuming Value) throws(APIError) -> Value {
    for plugin in Self.onCreate[target.type, subresource] where settings.enables(plugin.name) {
      try plugin.mutate(&object, self)
    }
    return object
  }

  /// Returns warnings, or throws to reject the create.
  public func validate(_ object: Value) throws(APIError) -> [ByteString] {
    var warnings: [ByteString] = []
    for plugin in Self.onCreate[target.type, subresource] where settings.enables(plugin.name) {
      warnings += try plugin.validate(object, self)
    }
    return warnings
  }

  /// Runs all steps on a body that is not stored, such as a Binding. `prepare` is step 3.
  package func admit(
    _ body: Value, by operation: AdmissionAttributes.Operation,
    prepare: (Value) throws(APIError) -> Value
  ) throws(APIError) -> (body: Value, warnings: [ByteString]) {
    var body = body
    // No built-in plugin handles CONNECT, whose options have no metadata.
    if operation == .create {
      body = try mutate(
        body.changingMetadata { $0[\.namespace] = target.namespace.map(Value.string) })
    }
    body = try prepare(mutateDynamically(body, by: operation))
    let warnings = try operation == .create ? validate(body) : []
    return (body, try warnings + validateDynamically(operation, body, replacing: nil))
  }

  // MARK: Updates and deletions

  /// Returns the keys that admission reads for an update. A key that ends with a slash is a prefix.
  public static func requiredKeys(forUpdateOf target: WriteTarget, _ subresource: ByteString?)
    -> [Bytes]
  {
    var keys: [Bytes] = []
    for plugin in onUpdate[target.type, subresource] {
      keys += plugin.requiredKeys(forUpdateOf: target, subresource ?? "")
    }
    return keys
  }

  /// Whether a plugin may call `lookUp`, for records whose keys depend on stored objects.
  public static func looksUp(_ target: WriteTarget, _ subresource: ByteString?, isUpdate: Bool)
    -> Bool
  {
    guard let subresource else { return isUpdate && target.type.isA(.namespaces) }
    return isUpdate
      ? subresource == "resize" || subresource == "ephemeralcontainers"
      : subresource == "token" && target.options.requester.node != nil
  }

  package func checkUpdate(_ sent: Value, replacing old: Value) throws(APIError) {
    for plugin in Self.onUpdate[target.type, subresource] where settings.enables(plugin.name) {
      try plugin.checkUpdate(sent, replacing: old, self)
    }
  }

  public func mutate(_ object: inout Value, replacing old: Value) {
    for plugin in Self.onUpdate[target.type, subresource] where settings.enables(plugin.name) {
      plugin.mutate(&object, replacing: old, subresource ?? "", self)
    }
  }

  /// Returns warnings, or throws to reject the update.
  public func validate(_ object: Value, replacing old: Value) throws(APIError) -> [ByteString] {
    var warnings: [ByteString] = []
    for plugin in Self.onUpdate[target.type, subresource] where settings.enables(plugin.name) {
      warnings += try plugin.validate(object, replacing: old, subresource ?? "", self)
    }
    return warnings
  }

  package func checkDeletion() throws(APIError) {
    for plugin in Self.onDelete[target.type, nil] where settings.enables(plugin.name) {
      try plugin.checkDeletion(self)
    }
  }
}

/// The plugins that handle one operation, by resource and subresource.
private struct PluginTable {
  private typealias Entry = (subresource: ByteString, plugins: [any AdmissionPlugin])

  /// Indexed by `ResourceType.builtInIndex`, with a last row for all other resources. A row starts
  /// with the entries for "" and "*".
  private let rows: [[Entry]]

  init(_ plugins: [any AdmissionPlugin], subresources: (any AdmissionPlugin) -> [ByteString]) {
    rows = (0...ResourceType.builtInKinds.count).map { index in
      let own = plugins.filter { $0.resources?.contains { $0.builtInIndex == index } ?? true }
      let named = Set(own.flatMap(subresources)).subtracting(["", "*"])
      return (["", "*"] + named.sorted()).map { name in
        (name, own.filter { subresources($0).contains { $0 == name || $0 == "*" } })
      }
    }
  }

  subscript(type: ResourceType, subresource: ByteString?) -> [any AdmissionPlugin] {
    let row = rows[type.builtInIndex ?? rows.count - 1]
    guard let subresource else { return row[0].plugins }
    return row[row.lastIndex { $0.subresource == subresource } ?? 1].plugins
  }
}
