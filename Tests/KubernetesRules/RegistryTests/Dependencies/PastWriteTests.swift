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

  /// - Parameter owners: each manager, and the one field of the spec that it owns.
  private func managed(by owners: KeyValuePairs<ByteString, ByteString>) -> ByteString {
    let entries = owners.map { "{manager: \($0), fieldsV1: {'f:spec': {'f:\($1)': {}}}}" }
    return "managedFields: [\(entries.joined(separator: ", "))]"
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

  @Test("includes an observed user's write only if its own field manager writes the status")
  func statusWriters() throws {
    let ann = ChangeAuthor(observing: "ann", in: nil)
    func isWork(statusBy manager: ByteString) throws -> Bool {
      let entries: ByteString = """
        managedFields: [{manager: shop, fieldsV1: {'f:spec': {'f:a': {}}}}, \
        {manager: \(manager), subresource: status, fieldsV1: {'f:status': {'f:ready': {}}}}]
        """
      let new = try object(entries, "spec: {a: 2}, status: {ready: true}")
      return isController("deployments", try object("", "spec: {a: 1}"), new, by: ann)
    }
    #expect(try isWork(statusBy: "shop"))
    #expect(try !isWork(statusBy: "kube-controller-manager"))
  }

  @Test("does not include what a pipeline or Flux writes")
  func tools() throws {
    let flux = ChangeAuthor(
      user: "system:serviceaccount:flux-system:flux", manager: "kustomize-controller")
    #expect(
      !isController(
        "deployments", nil, try object(managed(by: ["kustomize-controller": "a"])), by: flux))
    #expect(!isController("deployments", try object(managed(by: ["helm": "a"])), nil))
  }

  @Test("includes the status, finalizers, and the fields that only the control plane owns")
  func modifications() throws {
    let helm = managed(by: ["helm": "a"])
    let both = managed(by: ["helm": "a", "kube-controller-manager": "b"])
    let old = try object(helm, "spec: {a: 1}")
    func isWork(_ metadata: ByteString, _ rest: ByteString) throws -> Bool {
      isController("persistentvolumeclaims", old, try object(metadata, rest))
    }
    #expect(try isWork(helm, "spec: {a: 1}, status: {phase: Bound}"))
    #expect(try isWork(helm + ", finalizers: [f]", "spec: {a: 1}"))
    #expect(try isWork(both, "spec: {a: 1, b: {name: v}}"))
    #expect(try !isWork(managed(by: ["kubectl-edit": "a"]) + ", finalizers: [f]", "spec: {a: 1}"))

    // A controller's write does not hide a person's that is seen together with it.
    #expect(try !isWork(both, "spec: {a: 2, b: 1}"))
    #expect(try !isWork(managed(by: ["kube-controller-manager": "b"]), "spec: {b: 1}"))
  }

  @Test("is only presumed where a person would leave the same traces")
  func presumptions() throws {
    func writer(_ old: Value, _ new: Value) -> PastWrite.Writer {
      PastWrite(.builtIn("deployments"), from: old, to: new, by: nil).writer
    }
    let plain = try object("", "spec: {}")
    let bound = try object(managed(by: ["kube-controller-manager": "a"]), "spec: {a: 1}")
    let scale =
      "managedFields: [{manager: script, subresource: scale, fieldsV1: {'f:spec': {'f:a': {}}}}]"
    #expect(writer(plain, bound) == .controller)
    #expect(writer(bound, plain) == .program)
    #expect(writer(plain, try object(scale, "spec: {a: 1}")) == .program)
    #expect(writer(try object(owned, "data: {k: v}"), try object(owned)) == .program)
  }

  @Test("is told from a person's only on evidence, with an author and without one")
  func programs() throws {
    func writers(_ manager: ByteString) throws -> [PastWrite.Writer] {
      let old = try object(managed(by: [manager: "a"]), "spec: {a: 1}")
      let new = try object(managed(by: [manager: "a"]), "spec: {a: 2}")
      let account = ChangeAuthor(user: "system:serviceaccount:a:b", manager: manager)
      return [account, nil].flatMap { author in
        [(nil, old), (old, new), (new, nil)].map { (from: Value?, to: Value?) in
          PastWrite(.deployments, from: from, to: to, by: author).writer
        }
      }
    }
    for manager in ["cert-manager", "OpenAPI-Generator"] as [ByteString] {
      #expect(try Set(writers(manager)) == [.program])
    }
    for manager in ["kubectl-edit", "helm", "argocd-controller"] as [ByteString] {
      #expect(try Set(writers(manager)) == [.person])
    }
  }

  @Test("is found inside a list of which a person owns the rest")
  func lists() throws {
    func container(_ manager: ByteString, _ field: ByteString) -> ByteString {
      "{manager: \(manager), fieldsV1: {'f:containers': {'k:{\"name\":\"c\"}': {'f:\(field)': {}}}}}"
    }
    let managers =
      "managedFields: [\(container("helm", "tty")), \(container("updater", "image"))]" as ByteString
    let old = try object(managers, "containers: [{name: c, image: a, tty: true}]")
    #expect(
      isController(
        "deployments", old, try object(managers, "containers: [{name: c, image: b, tty: true}]")))
    #expect(
      !isController(
        "deployments", old, try object(managers, "containers: [{name: c, image: a, tty: false}]")))
  }

  @Test("does not include the loss of data whose author is unknown")
  func data() throws {
    let made = try object(owned)
    #expect(isController("persistentvolumeclaims", nil, made))
    #expect(!isController("persistentvolumeclaims", made, nil))
    #expect(isController("jobs", made, nil))
  }
}
