import KeelsonPrimitives
import Synchronization
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonDocuments
@testable import KeelsonManifests
@testable import KeelsonRegistry
@testable import KeelsonSerialization
@testable import KeelsonStoredObjects

/// An import applies admission that depends on other objects, as a server does.
@Suite("Admission of imported objects")
struct ImportAdmissionTests {
  private static let pod =
    "{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {serviceAccountName: robot, containers: "
    + "[{name: c, image: i}]}}\n---\n"
  private static let terms =
    "{apiVersion: v1, kind: ServiceAccount, metadata: {name: robot}, imagePullSecrets: [{name: pull}]}\n---\n"
    + "{apiVersion: v1, kind: LimitRange, metadata: {name: l}, spec: {limits: [{type: Container, "
    + "default: {cpu: 300m}}]}}\n---\n"
    + "{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: usual}, value: 7, "
    + "globalDefault: true}\n---\n"

  @Test("service accounts, limit ranges and classes apply wherever they appear, also in a dry run")
  func terms() async throws {
    for isDryRun in [true, false] {
      let store = FakeStore()
      var options = ImportOptions()
      options.isDryRun = isDryRun
      let (lines, _) = try await importing(Self.pod + Self.terms, into: store, options: options)
      #expect(lines.count == 4 && lines.last == "pod/p created", "\(lines)")
      if isDryRun { continue }
      let spec = try #require(try store.object("/registry/pods/default/p")?["spec"])
      #expect(spec["imagePullSecrets"] == .array([.object(["name": "pull"])]))
      #expect(spec["priority"] == 7 && spec["priorityClassName"] == "usual")
      let container = try #require(spec.list("containers").first)
      #expect(container[path: "resources", "limits", "cpu"] == "300m")
    }
    let (lines, summary) = try await importing(Self.pod, into: FakeStore())
    #expect(
      lines == [
        "test.yaml:1:1: pod/p: error looking up service account default/robot: "
          + "serviceaccount \"robot\" not found"
      ])
    #expect(summary.hasSuffix(" 1 failed"))
  }

  @Test("a namespace stays cached, however many other objects an import has to read")
  func manyTerms() async throws {
    let store = FakeStore()
    var terms = ImportRecordCache(store, now: { 0 })
    let table = ResourceTable.kubernetes
    let pods = try #require(table.type(named: "pods"))
    let key = try #require(table.type(named: "namespaces")).key(namespace: nil, name: "n0")
    var missed = 0
    for number in 0..<10_100 {
      let pod = Value.object([
        "apiVersion": "v1", "kind": "Pod", "metadata": .object(["name": "p"]),
        "spec": .object(["serviceAccountName": .string("a\(number)")]),
      ])
      var write = try WriteRequest(
        .create, type: pods, version: "v1", namespace: "n0", name: "", body: pod, kinds: table,
        at: RequestStamp(seconds: 0, random: 0))
      if try await terms.admissionRecords(for: &write)[key] == nil { missed += 1 }
    }
    #expect(missed == 0)
  }

  @Test("the applier owns the fields, and still does when nothing has changed")
  func owners() async throws {
    let store = FakeStore()
    let key = "/registry/configmaps/default/settings"
    for data in ["fast", "fast", "slow"] {
      _ = try await importing(
        ImportTests.configMap.replacing("fast", with: data), into: store)
      let managed = try #require(try store.object(key)?.list("metadata", "managedFields"))
      #expect(managed.count == 1)
      #expect(managed.first?["manager"] == "kubectl-client-side-apply")
      #expect(managed.first?[path: "fieldsV1", "f:data", "f:mode"] == .emptyObject)
    }
  }

  @Test("services get unique ClusterIPs if a server allocates them, and none otherwise")
  func addresses() async throws {
    var text = ""
    for number in 0..<20 {
      text +=
        "{apiVersion: v1, kind: Service, metadata: {name: s\(number)}, spec: {type: NodePort, "
        + "ports: [{port: 80}]}}\n---\n"
    }
    let served = FakeStore()
    try served.giveAddresses(of: "10.7.0.0/24")
    let unserved = FakeStore()
    for store in [served, unserved] {
      let (_, summary) = try await importing(text, into: store)
      #expect(summary == "20 created, 0 configured, 0 unchanged, 0 failed")
    }
    let services = try (0..<20).map { try served.object("/registry/services/specs/default/s\($0)") }
    let addresses = Set(services.compactMap { $0?.string("spec", "clusterIP") })
    #expect(addresses.count == 20 && addresses.allSatisfy { $0.hasPrefix("10.7.0.") })
    #expect(Set(services.compactMap { $0?.list("spec", "ports").first?["nodePort"] }).count == 20)
    // Other allocators read this record to see what is in use.
    #expect(served.keys.contains("/registry/ranges/servicenodeports"))
    let service = try unserved.object("/registry/services/specs/default/s0")
    #expect(service?[path: "spec", "clusterIP"] == nil)
    #expect(unserved.keys.count == 20)
  }

  @Test("the allocations of a kube-apiserver that keeps no range record are respected")
  func notes() async throws {
    let store = FakeStore()
    let ranges =
      "{apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, metadata: {name: kubernetes}, "
      + "spec: {cidrs: [10.7.0.0/29]}}"
    #expect(
      try await importing(ranges, into: store).lines == [
        "servicecidr.networking.k8s.io/kubernetes created"
      ])
    // The kube-apiserver allocates all addresses but one while the write is planned.
    let notes = try (2...6).map { number in
      let address = "10.7.0.\(number)"
      let object = Value.object([
        "apiVersion": "networking.k8s.io/v1", "kind": "IPAddress",
        "metadata": .object([
          "name": .string(address), "creationTimestamp": .string(Timestamp.text(1_700_000_000)),
        ]),
        "spec": .object([
          "parentRef": .object(["resource": "services", "namespace": "x", "name": "x"])
        ]),
      ])
      return (address, try ObjectCodec.encode(object, as: .protobuf).bytes)
    }
    store.state.withLock {
      $0.beforePut = { state, key in
        guard key.starts(with: Bytes("/registry/services/".utf8)) else { return }
        for (address, value) in notes
        where state.records[Bytes("/registry/ipaddresses/\(address)".utf8)] == nil {
          state.set(Bytes("/registry/ipaddresses/\(address)".utf8), value)
        }
      }
    }
    let service =
      "{apiVersion: v1, kind: Service, metadata: {name: one}, spec: {ports: [{port: 80}]}}"
    #expect(try await importing(service, into: store).lines == ["service/one created"])
    let object = try store.object("/registry/services/specs/default/one")
    #expect(object?[path: "spec", "clusterIP"] == "10.7.0.1")
    #expect(store.keys.contains("/registry/ipaddresses/10.7.0.1"))
  }

  @Test("services that are planned in sequence succeed despite concurrent writers")
  func rows() async throws {
    let store = FakeStore()
    try store.giveAddresses(of: "10.7.0.0/24")
    let text = (0..<60).map { number in
      "{apiVersion: v1, kind: Service, metadata: {name: s\(number)}, spec: {ports: [{port: 80}]}}\n"
    }.joined(separator: "---\n")
    store.state.withLock {
      $0.beforePut = { state, _ in
        guard state.puts % 9 == 0, state.puts < 100 else { return }
        // Another writer rewrites the allocation record unchanged.
        let key = ServiceAllocator.recordKeys[0]
        state.set(key, state.records[key]?.value)
      }
    }
    let (_, summary) = try await importing(text, into: store)
    #expect(summary == "60 created, 0 configured, 0 unchanged, 0 failed")
    let addresses = try (0..<60).map {
      try store.object("/registry/services/specs/default/s\($0)")?.string("spec", "clusterIP")
    }
    #expect(Set(addresses).count == 60)
    let again = try await importing(text, into: store).summary
    #expect(again == "0 created, 0 configured, 60 unchanged, 0 failed")
  }

  @Test("an address that another service takes concurrently is not allocated twice")
  func races() async throws {
    let store = FakeStore()
    try store.giveAddresses(of: "10.7.0.0/29")
    func service(_ name: ByteString) -> ByteString {
      "{apiVersion: v1, kind: Service, metadata: {name: \(name)}, spec: {ports: [{port: 80}]}}\n---\n"
    }
    // Another writer takes all addresses but one while the write is planned.
    let taken = (2...6).map { number in
      Value.object([
        "apiVersion": "v1", "kind": "Service", "metadata": .object(["name": "x"]),
        "spec": .object(["clusterIP": .string("10.7.0.\(number)")]),
      ]).json
    }
    store.state.withLock {
      $0.beforePut = { state, _ in
        guard state.puts == 1 else { return }
        for (number, value) in taken.enumerated() {
          state.set(Bytes("/registry/services/specs/other/x\(number)".utf8), value)
        }
        let key = ServiceAllocator.recordKeys[0]
        state.set(key, state.records[key]?.value)
      }
    }
    let (lines, _) = try await importing(service("one"), into: store)
    #expect(lines == ["service/one created"])
    let object = try store.object("/registry/services/specs/default/one")
    #expect(object?[path: "spec", "clusterIP"] == "10.7.0.1")
  }

  @Test("enforced policies reject objects, and so do webhooks that cannot be called")
  func policies() async throws {
    let store = FakeStore()
    let rules =
      "{apiGroups: [''], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [configmaps]}"
    let policy =
      "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy, metadata: {name: p}, "
      + "spec: {matchConstraints: {resourceRules: [\(rules)]}, validations: "
      + "[{expression: \"object.data.mode != 'slow'\", message: too slow}]}}\n---\n"
      + "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, "
      + "metadata: {name: b}, spec: {policyName: p, validationActions: [Deny]}}\n"
    #expect(try await importing(policy, into: store).summary.hasSuffix(" 0 failed"))
    let settings = ImportTests.configMap
    #expect(try await importing(settings, into: store).lines == ["configmap/settings created"])
    let refused = try await importing(settings.replacing("fast", with: "slow"), into: store)
    #expect(
      refused.lines == [
        "test.yaml:1:1: configmap/settings: ValidatingAdmissionPolicy 'p' with binding 'b' denied "
          + "request: too slow"
      ])
    let webhook =
      "{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, "
      + "metadata: {name: w}, webhooks: [{name: w.example.com, sideEffects: None, "
      + "admissionReviewVersions: [v1], clientConfig: {url: 'https://w.example.com/'}, "
      + "rules: [\(rules)]}]}\n"
    #expect(try await importing(webhook, into: store).summary.hasSuffix(" 0 failed"))
    let (lines, _) = try await importing(settings.replacing("fast", with: "brisk"), into: store)
    #expect(lines.count == 1 && lines[0].contains("failed calling webhook \"w.example.com\""))
    // An unchanged object needs no admission.
    #expect(try await importing(settings, into: store).lines == ["configmap/settings unchanged"])
  }

  @Test("an object that a webhook would have to convert is refused, and deleted without it")
  func conversion() async throws {
    let store = FakeStore()
    func version(_ name: ByteString, isStored: Bool) -> ByteString {
      "{name: \(name), served: true, storage: \(isStored), schema: {openAPIV3Schema: {type: object}}}"
    }
    let definition =
      "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: "
      + "{name: cups.example.com}, spec: {group: example.com, scope: Namespaced, names: "
      + "{kind: Cup, plural: cups}, conversion: {strategy: Webhook, webhook: "
      + "{conversionReviewVersions: [v1], clientConfig: {url: 'https://w.example.com/'}}}, "
      + "versions: [\(version("v1", isStored: false)), \(version("v2", isStored: true))]}}\n"
    #expect(try await importing(definition, into: store).summary.hasSuffix(" 0 failed"))
    func cup(_ version: ByteString) -> ByteString {
      "{apiVersion: example.com/\(version), kind: Cup, metadata: {name: c, finalizers: [a.b/c]}}\n"
    }
    let refused = "conversion webhook for example.com/v1, Kind=Cup failed: only members that serve"
    let (lines, _) = try await importing(cup("v1"), into: store)
    #expect(lines.count == 1 && lines[0].contains(refused), "\(lines)")
    #expect(try await importing(cup("v2"), into: store).lines == ["cup.example.com/c created"])
    let type = try #require(try await store.table().type(named: "cups"))
    let outcome = try await ObjectDeletion(in: store, now: { 0 })
      .delete(type, namespace: "default", name: "c")
    #expect(outcome == .held(finalizers: ["a.b/c"]))
    let marked = try store.object("/registry/example.com/cups/default/c")
    #expect(marked?["apiVersion"] == "example.com/v2")
  }
}
