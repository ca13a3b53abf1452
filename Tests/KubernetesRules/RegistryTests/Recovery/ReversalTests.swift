import KeelsonDependencies
import KeelsonPrimitives
import KeelsonStoredObjects
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonObjectRecovery
@testable import KeelsonSerialization

@Suite("The reversal of one object's writes")
struct ReversalTests {
  private let type = ResourceType.builtIn("deployments")

  private func record(
    generation: Int, image: ByteString, replicas: Int, by manager: ByteString = "helm"
  ) throws -> StoredRecord {
    let object = try yaml(
      """
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        {name: web, namespace: shop, uid: u, generation: \(generation), managedFields: [
          {manager: \(manager), operation: Update, fieldsV1: {"f:spec": {"f:replicas": {}}}}]}
      spec: {replicas: \(replicas), template: {spec: {containers: [{name: c, image: \(image)}]}}}
      status: {observedGeneration: \(generation)}
      """)
    return StoredRecord(
      key: type.key(namespace: "shop", name: "web"),
      value: try ObjectCodec.encodeForStorage(object, type).bytes,
      modRevision: Revision(Int64(generation)))
  }

  @Test("keeps the status and an autoscaler's replicas, and raises the generation")
  func controllers() throws {
    let good = try record(generation: 1, image: "good", replicas: 2)
    let bad = try record(generation: 2, image: "bad", replicas: 2)
    var reversal = Reversal(type, from: good, in: .kubernetes)
    reversal.followSelected(PastWrite(type, from: good, to: bad, by: nil).kind, to: bad)
    reversal.catchUp(
      with: try record(generation: 3, image: "bad", replicas: 5, by: "kube-controller-manager"))

    guard case .write(let value) = reversal.result, let object = StoredValue(value).object else {
      Issue.record("nothing is written")
      return
    }
    #expect(reversal.interference == nil)
    #expect(object.list("spec", "template", "spec", "containers").first?["image"] == "good")
    #expect(object.number("spec", "replicas") == 5)
    #expect(object.number("metadata", "generation") == 4)
    #expect(object.number("status", "observedGeneration") == 3)
    let managers = object.list("metadata", "managedFields").map { $0.string("manager") }
    #expect(managers == ["kube-controller-manager"])
  }

  private func pod(_ containers: ByteString) throws -> StoredRecord {
    let object = try yaml(
      """
      {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop, uid: u},
       spec: {template: {spec: {containers: [\(containers)]}}}}
      """)
    return StoredRecord(
      key: type.key(namespace: "shop", name: "web"),
      value: try ObjectCodec.encodeForStorage(object, type).bytes, modRevision: Revision(1))
  }

  @Test(
    "conflicts only with a later edit of the same field",
    arguments: [
      // Before the undone write, after it, after a colleague's, the result, and the conflict.
      [
        "{name: a, image: '1'}", "{name: a, image: '2'}", "{name: a, image: '2', tty: true}",
        "{name: a, image: '1', tty: true}", "",
      ],
      [
        "{name: a}", "{name: a}, {name: b}", "{name: c}, {name: a}, {name: b}",
        "{name: c}, {name: a}", "",
      ],
      [
        "{name: a}, {name: b}", "{name: b}", "{name: b}, {name: c}",
        "{name: a}, {name: b}, {name: c}", "",
      ],
      [
        "{name: a}, {name: b}", "{name: b}, {name: a}", "{name: b}, {name: a, tty: true}",
        "{name: a, tty: true}, {name: b}", "",
      ],
      [
        "{name: a}", "{name: a, env: [{name: X}]}", "{name: a, env: [{name: X}, {name: Z}]}",
        "{name: a, env: [{name: Z}]}", "",
      ],
      [
        "{name: a, image: '1'}", "{name: a, image: '2'}", "{name: a, image: '3', tty: true}",
        "{name: a, image: '1', tty: true}", "[a].image",
      ],
      ["{name: a}", "{name: a}, {name: b}", "{name: a}, {name: b, tty: true}", "{name: a}", "[b]"],
      [
        "{name: a, args: [x]}", "{name: a, args: [x, z]}", "{name: a, args: [x, z, w]}",
        "{name: a, args: [x]}", "[a].args",
      ],
    ] as [[ByteString]])
  func fields(texts: [ByteString]) throws {
    let states = try texts.prefix(4).map(pod)
    var reversal = Reversal(type, from: states[0], in: .kubernetes)
    reversal.followSelected(
      PastWrite(type, from: states[0], to: states[1], by: nil).kind, to: states[1])
    reversal.catchUp(with: states[2])

    #expect(reversal.result == .write(states[3].value))
    let field = "spec.template.spec.containers" + texts[4]
    #expect(reversal.interference == (texts[4].isEmpty ? nil : .changedField(field, by: nil)))
  }
}
