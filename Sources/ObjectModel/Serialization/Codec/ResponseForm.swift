public import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Adds the fields that kube-apiserver serializes as null when they are unset.
public enum ResponseForm {
  /// Returns a decoded object with its unset, never-omitted fields set to null.
  public static func completed(_ object: Value, _ type: SchemaType) -> Value {
    completed(object, .structure(type))
  }

  private static func completed(_ value: Value, _ type: FieldType) -> Value {
    switch (type, value) {
    case (.structure(let type), .object(var object)):
      guard let typeIndex = type.builtInIndex, reaches[typeIndex] else { return value }
      let contents = type.contents
      var next = 0
      for index in object.members.indices {
        guard let field = contents.fieldIndex(of: object.members, at: index, from: &next),
          reachingFields[typeIndex][field]
        else { continue }
        object.setValue(
          completed(object.members[index].value, contents.fields[field].type), at: index)
      }
      for name in nullFields[typeIndex] where object[name] == nil { object[name] = .null }
      return .object(object)
    case (.list(let element), .array(let elements)):
      return .array(elements.map { completed($0, element) })
    default: return value
    }
  }

  /// Restores the empty lists that `request` has for fields which an empty object serializes as null. Go tells the two
  /// apart, so the request's manager owns those fields. Nil if there are none.
  public static func withEmptyLists(_ object: Value, of request: Value, _ type: SchemaType)
    -> Value?
  {
    var result: Value?
    for path in type.builtInIndex.map({ nullLists[$0] }) ?? []
    where request.value(at: path)?.elements?.isEmpty == true && object.value(at: path) == nil {
      result = (result ?? object).with(path: path[...], .array([]))
    }
    return result
  }

  /// For each kind, the paths of the null lists that are not inside another list or an optional structure.
  private static let nullLists: [[[ByteString]]] = {
    let types = KubernetesSchema.shared.types
    func paths(_ index: Int) -> [[ByteString]] {
      types[index].fields.flatMap { field -> [[ByteString]] in
        switch field.type {
        case .list where nullFields[index].contains(field.name): [[field.name]]
        case .structure(let inner) where field.defaultValue != nil:
          inner.builtInIndex.map(paths)?.map { [field.name] + $0 } ?? []
        default: []
        }
      }
    }
    return types.indices.map { types[$0].kind == nil ? [] : paths($0) }
  }()

  /// Returns the fields that are serialized as null when unset, for the type at an index in the schema.
  public static func nullFields(_ typeIndex: Int) -> [ByteString] { nullFields[typeIndex] }

  /// The fields that are serialized as null when unset, by schema type index.
  private static let nullFields: [[ByteString]] = KubernetesSchema.shared.types.map { type in
    type.fields.filter { field in
      switch field.type {
      case .list where field.isRequired: field.name != "validationActions"
      case .microTime where field.isRequired, .time where type.name.hasSuffix("Condition"): true
      default: shown.contains("\(type.name).\(field.name)")
      }
    }.map(\.name)
  }

  /// For each type, whether it or any nested type has such null fields.
  private static let reaches = KubernetesSchema.containing(nullFields.map { !$0.isEmpty }) { _ in
    true
  }

  /// For each field of each type, whether its value can contain such null fields.
  private static let reachingFields: [[Bool]] = {
    var all: [[Bool]] = []
    for type in KubernetesSchema.shared.types {
      var own: [Bool] = []
      for field in type.fields { own.append(isReaching(field.type)) }
      all.append(own)
    }
    return all
  }()

  @inline(never)
  private static func isReaching(_ type: FieldType) -> Bool {
    guard let typeIndex = type.innermostStructure?.builtInIndex else { return false }
    return reaches[typeIndex]
  }

  /// The other optional fields that kube-apiserver serializes as null: times that are no pointers in Go, and lists and
  /// pointers without `omitempty`.
  private static let shown: Set<ByteString> = [
    "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus.conditions",
    "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus.storedVersions",
    "io.k8s.api.authentication.v1.TokenRequestSpec.boundObjectRef",
    "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerStatus.currentMetrics",
    "io.k8s.api.core.v1.AzureFilePersistentVolumeSource.secretNamespace",
    "io.k8s.api.core.v1.ContainerImage.names",
    "io.k8s.api.core.v1.ContainerStateRunning.startedAt",
    "io.k8s.api.core.v1.ContainerStateTerminated.finishedAt",
    "io.k8s.api.core.v1.ContainerStateTerminated.startedAt",
    "io.k8s.api.core.v1.Event.eventTime",
    "io.k8s.api.core.v1.Event.firstTimestamp",
    "io.k8s.api.core.v1.Event.lastTimestamp",
    "io.k8s.api.core.v1.EventSeries.lastObservedTime",
    "io.k8s.api.core.v1.ProjectedVolumeSource.sources",
    "io.k8s.api.core.v1.TypedLocalObjectReference.apiGroup",
    "io.k8s.api.core.v1.TypedObjectReference.apiGroup",
    "io.k8s.api.discovery.v1.EndpointSlice.endpoints",
    "io.k8s.api.discovery.v1.EndpointSlice.ports",
    "io.k8s.api.events.v1.Event.deprecatedFirstTimestamp",
    "io.k8s.api.events.v1.Event.deprecatedLastTimestamp",
    "io.k8s.api.flowcontrol.v1.ResourcePolicyRule.namespaces",
    "io.k8s.api.rbac.v1.ClusterRole.rules",
    "io.k8s.api.rbac.v1.Role.rules",
    "io.k8s.api.resource.v1.AllocatedDeviceStatus.conditions",
    "io.k8s.api.resource.v1.CapacityRequestPolicy.default",
    "io.k8s.api.resource.v1.DeviceClaim.requests",
    "io.k8s.api.storage.v1.CSINodeDriver.topologyKeys",
    "io.k8s.api.storage.v1.VolumeError.time",
  ]
}
