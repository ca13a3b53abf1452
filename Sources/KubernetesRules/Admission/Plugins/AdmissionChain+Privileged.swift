public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

extension AdmissionChain {
  /// Returns the errors of `--allow-privileged=false` for a pod, or for the pod template of a built-in kind.
  public func privilegeErrors(in object: Value) -> [FieldError] {
    if settings.allowsPrivileged || target.type.isCustom { return [] }
    let found =
      target.type.isA(.podTemplates)
      ? PodTemplate(object)[\.template].map {
        (pod: $0, path: (\PodTemplate.template.spec).fieldPath)
      } : PodTemplates.pod(in: object)
    guard let (pod, path) = found else { return [] }
    let spec = Pod(pod).spec
    let inherited = spec[\.securityContext?.windowsOptions?.hostProcess]
    var errors: [FieldError] = []
    var hasHostProcess = false
    for list in [\PodSpec.containers, \.initContainers, \.ephemeralContainers] as [PodSpec.Field] {
      for (index, container) in spec.containers(in: list).enumerated() {
        if container.securityContext?.privileged == true {
          let field = "\(path).\(list)[\(index)].\(\Container.securityContext?.privileged)"
          errors.append(.forbidden(field, "disallowed by cluster policy"))
        }
        if container[\.securityContext?.windowsOptions?.hostProcess] ?? inherited == true {
          hasHostProcess = true
        }
      }
    }
    if hasHostProcess {
      errors.append(.forbidden(path, "hostProcess containers are disallowed by cluster policy"))
    }
    return errors
  }
}
