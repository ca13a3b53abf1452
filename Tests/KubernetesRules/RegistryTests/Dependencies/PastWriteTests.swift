import KeelsonDependencies
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments

@Suite("The work of controllers")
struct PastWriteTests {
  private func object(_ metadata: ByteString = "", _ rest: ByteString = "") throws -> Value {
    try yaml("{metadata: {name: a, uid: a, \(metadata)}, \(rest)}")
  }

  private func isController(
    _ resource: ByteString, _ old: Value?, _ new: Value?, by author: ChangeAuthor? = nil
  ) -> Bool {
    PastWrite(.builtIn(resource), from: old, to: new, by: author).isControllerWork
  }

  private func managed(by manager: ByteString, second: Int = 1) -> ByteString {
    "managedFields: [{manager: \(manager), time: '2027-01-01T00:00:0\(second)Z'}]"
  }

  private let owned = "ownerReferences: [{kind: Any, name: o, uid: o, controller: true}]"

  @Test("is told by the author, unless that may be a kube-apiserver")
  func authors() throws {
    let pod = try object(owned)
    let collector = ChangeAuthor(
      user: "system:serviceaccount:kube-system:generic-garbage-collector",
      manager: "kube-controller-manager")
    #expect(!isController("pods", pod, nil, by: ChangeAuthor(user: "ann")))
    #expect(isController("secrets", pod, nil, by: collector))
    let charged = try object(owned, "status: {used: {}}")
    #expect(isController("resourcequotas", pod, charged, by: ChangeAuthor(user: "ann")))
    #expect(isController("pods", pod, nil, by: ChangeAuthor(user: "client", manager: "etcd-api")))
  }

  @Test("does not include what a pipeline or Flux writes")
  func tools() throws {
    let flux = ChangeAuthor(
      user: "system:serviceaccount:flux-system:flux", manager: "kustomize-controller")
    #expect(
      !isController("deployments", nil, try object(managed(by: "kustomize-controller")), by: flux))
    #expect(!isController("deployments", try object(managed(by: "helm")), nil))
  }

  @Test("includes the status, finalizers, and what the control plane writes")
  func modifications() throws {
    let old = try object(managed(by: "helm"), "spec: {}")
    let changed = "spec: {volumeName: v}"
    func isWork(_ metadata: ByteString, _ rest: ByteString) throws -> Bool {
      isController("persistentvolumeclaims", old, try object(metadata, rest))
    }
    #expect(try isWork(managed(by: "helm"), "spec: {}, status: {phase: Bound}"))
    #expect(try isWork(managed(by: "operator") + ", finalizers: [a]", "spec: {}"))
    #expect(try isWork(managed(by: "kube-controller-manager"), changed))
    #expect(try !isWork(managed(by: "kubectl-edit") + ", finalizers: [a]", "spec: {}"))
    #expect(try !isWork(managed(by: "helm", second: 2), changed))
  }

  @Test("does not include the loss of data whose author is unknown")
  func data() throws {
    let made = try object(owned)
    #expect(isController("persistentvolumeclaims", nil, made))
    #expect(!isController("persistentvolumeclaims", made, nil))
    #expect(isController("jobs", made, nil))
  }
}
