import KeelsonAPITypes
import KeelsonDocuments
import KeelsonPrimitives
import Testing

@Suite("Typed views")
struct ViewTests {
  @Test("tell an absent field from a zero one only where Kubernetes does")
  func absence() {
    var job = Job()
    #expect(job.spec.suspend == nil)
    #expect(job.status.active == 0)

    job.spec.suspend = nil
    job.status.active = 0
    job.metadata.labels = [:]
    #expect(job.raw == .emptyObject)

    job.spec.suspend = false
    #expect(job.raw.jsonText == #"{"spec":{"suspend":false}}"#)
  }

  @Test("keep fields and enumeration values that they do not know")
  func unknownContent() {
    var spec = PodSpec(.object(["future": 1, "restartPolicy": "Sometimes"]))
    spec.containers.append(Container { $0.name = "a" })
    spec.containers.updateEach { $0.imagePullPolicy = .never }
    #expect(spec.restartPolicy.rawValue == "Sometimes")
    #expect(
      spec.raw.jsonText
        == #"{"containers":[{"imagePullPolicy":"Never","name":"a"}],"future":1,"restartPolicy":"Sometimes"}"#
    )
  }

  @Test("distinguish long names with the same beginning")
  func longNames() {
    let container = Container(.object(["terminationMessagePolicy": "File"]))
    #expect(container.terminationMessagePath == "")
    #expect(container.terminationMessagePolicy == .file)
  }

  @Test("name a field by its key path, each time anew if it has a subscript")
  func paths() {
    for index in 0..<3 {
      #expect("\(\Pod.spec.affinity?.nodeAffinity)" == "spec.affinity.nodeAffinity")
      #expect("\(\Pod.spec.containers[index].name)" == "spec.containers[\(index)].name")
      let key = "a.b/\(index)"
      #expect((\GenericObject.metadata.labels[key]).fieldPath == "metadata.labels[\(key)]")
    }
    #expect((\JSONSchemaProps.xKubernetesListType).fieldPath == "x-kubernetes-list-type")
  }

  @Test("read and write untyped values by key path")
  func untyped() {
    var pod = Pod()
    pod[\.spec.securityContext?.runAsUser] = 7
    #expect(pod.spec.securityContext?.runAsUser == 7)
    #expect(pod[\.spec.securityContext?.runAsUser] == 7)
    #expect(pod[\.spec.containers[3].name] == nil)
  }
}
