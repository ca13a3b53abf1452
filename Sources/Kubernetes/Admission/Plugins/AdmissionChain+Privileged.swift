public import APIMachinery
public import Documents
internal import Kinds
internal import Primitives
internal import Requests

extension AdmissionChain {
  /// Returns the errors of `--allow-privileged=false` for a pod, or for the pod template of a built-in kind.
  public func privilegeErrors(in object: Value) -> [FieldError] {
    if settings.allowsPrivileged || target.type.isCustom { return [] }
    let found =
      target.type.isA(.podTemplates)
      ? object["template"].map { (pod: $0, path: "template.spec") } : PodTemplates.pod(in: object)
    guard let (pod, path) = found else { return [] }
    let hostProcess = ["securityContext", "windowsOptions", "hostProcess"]
    var errors: [FieldError] = []
    var hasHostProcess = false
    for list in ["containers", "initContainers", "ephemeralContainers"] {
      for (index, container) in pod.list("spec", list).enumerated() {
        if container[path: "securityContext", "privileged"] == true {
          errors.append(
            .forbidden(
              "\(path).\(list)[\(index)].securityContext.privileged", "disallowed by cluster policy"
            ))
        }
        if container.value(at: hostProcess) ?? pod.value(at: ["spec"] + hostProcess) == true {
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
