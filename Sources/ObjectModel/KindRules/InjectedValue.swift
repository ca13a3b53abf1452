internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// A constant that admission injects into every pod: a default toleration or the service account token volume. It is
/// validated and encoded once instead of once for each pod.
public struct InjectedValue: Sendable {
  /// The index of the value's type in the schema.
  public let type: Int
  /// The value. Copies are recognized by the address of their storage, which is never freed.
  public var value: Value { .object(object) }
  public let object: Value.Object

  public let index: Int

  private init<View: ObjectView>(_ index: Int, _ view: View) {
    self.index = index
    type = View.schemaType.builtInIndex ?? -1
    object = view.raw.object ?? Value.Object()
  }

  /// The tolerations that keep a pod on a not-ready or unreachable node for five minutes.
  public static let tolerations = ["not-ready", "unreachable"].enumerated().map { index, taint in
    let toleration = Toleration {
      ($0.key, $0.operator) = ("node.kubernetes.io/\(taint)", .exists)
      ($0.effect, $0.tolerationSeconds) = (.noExecute, 300)
    }
    return InjectedValue(index, toleration)
  }

  /// The projected volume with a service account token valid for an hour, the cluster's CA certificate and the
  /// namespace.
  public static let token: InjectedValue = {
    let token = ServiceAccountTokenProjection { ($0.expirationSeconds, $0.path) = (3607, "token") }
    let authority = ConfigMapProjection {
      $0.name = "kube-root-ca.crt"
      $0.items = [KeyToPath { ($0.key, $0.path) = ("ca.crt", "ca.crt") }]
    }
    let namespace = DownwardAPIVolumeFile {
      $0.path = "namespace"
      $0.fieldRef = .init { ($0.apiVersion, $0.fieldPath) = ("v1", "\(\Pod.metadata.namespace)") }
    }
    let volume = ProjectedVolumeSource {
      $0.defaultMode = 420
      $0.sources = [
        .init { $0.serviceAccountToken = token }, .init { $0.configMap = authority },
        .init { $0.downwardAPI = .init { $0.items = [namespace] } },
      ]
    }
    return InjectedValue(tolerations.count, volume)
  }()

  public static let all = tolerations + [token]

  /// Whether admission injects a constant of each schema type into Pods, by type index.
  public static let types: [Bool] = {
    var types = [Bool](repeating: false, count: KubernetesSchema.shared.types.count)
    for part in all { types[part.type] = true }
    return types
  }()

  public static func exist(of type: Int) -> Bool { types[type] }

  /// Returns the admission-injected constant of which `object` is an unmodified copy, if any.
  public static func find(_ object: Value.Object, _ type: Int) -> InjectedValue? {
    types[type] ? all.first { $0.type == type && $0.object.isCopy(of: object) } : nil
  }
}
