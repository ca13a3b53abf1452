internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Assigns the newest default IngressClass to an Ingress that has no class.
struct DefaultIngressClassPlugin: AdmissionPlugin {
  var name: AdmissionPluginName? { .defaultIngressClass }
  var resources: [ResourceType]? { [.ingresses] }

  func requiredKeys(for object: Value, _ target: WriteTarget, mayChange: Bool) -> [Bytes] {
    [ResourceType.ingressClasses.prefix()]
  }

  func mutate(_ object: inout Value, _ chain: AdmissionChain) throws(APIError) {
    guard Ingress(object).spec[\.ingressClassName] == nil,
      object.metadata[\.annotations]?["kubernetes.io/ingress.class"] == nil
    else { return }
    let names = chain.defaults(.ingressClasses, "ingressclass.kubernetes.io/is-default-class")
    guard let name = names.first else { return }
    object = Ingress(object).changed { $0.spec[\.ingressClassName] = .string(name) }.raw
  }
}
