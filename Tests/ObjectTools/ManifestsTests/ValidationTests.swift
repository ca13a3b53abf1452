import KeelsonDocuments
import KeelsonKinds
import KeelsonManifests
import KeelsonPrimitives
import Testing

func validating(
  _ text: ByteString, with context: ByteString = "",
  options: ValidationOptions = ValidationOptions()
) async throws -> ManifestValidation.Findings {
  let validation = ManifestValidation(options, now: { 1_700_000_000 }, random: { 2 })
  #expect(try await validation.assume([MemoryFile(context)]) == [])
  return try await validation.validate([ClusterManifests([MemoryFile(text)])])
}

@Suite("Validation without a server")
struct ValidationTests {
  private let pod = manifest(
    "Pod", "a, namespace: team",
    """
    spec: {serviceAccountName: b, priorityClassName: c, runtimeClassName: d, hostPID: true,
      containers: [{name: c, image: i}]}
    """)

  @Test("assumes namespaces, service accounts and classes, but obeys those that it is given")
  func assumptions() async throws {
    #expect(try await validating(pod).errors == [])
    let namespace = manifest("Namespace", "team")
      .replacing("app: shop", with: "pod-security.kubernetes.io/enforce: baseline")
    let errors = try await validating(pod, with: namespace).errors
    #expect(errors.map { $0.message.contains("hostPID") } == [true])
  }

  @Test("for the previous release rejects the fields that it lacks")
  func previousRelease() async throws {
    let text = manifest(
      "Pod", "a",
      "spec: {containers: [{name: c, image: i}], volumes: [{name: v, emptyDir: {mode: 448}}]}")
    var options = ValidationOptions()
    #expect(try await validating(text, options: options).errors == [])
    options.release = try #require(TargetRelease(version: "1.36"))
    let errors = try await validating(text, options: options).errors
    #expect(errors.map { $0.message.contains("the first release with it is 1.37") } == [true])
  }

  @Test("applies policies and their parameters, wherever they are", arguments: [false, true])
  func policies(areInInput: Bool) async throws {
    let group = "admissionregistration.k8s.io/v1"
    let policy =
      manifest(
        "ValidatingAdmissionPolicy", "p",
        """
        spec: {paramKind: {apiVersion: example.test/v1, kind: Limit},
          validations: [{expression: 'size(object.metadata.name) <= params.size'}],
          matchConstraints: {resourceRules: [{apiGroups: [''], apiVersions: [v1],
            operations: [CREATE], resources: [configmaps]}]}}
        """, in: group)
      + manifest(
        "ValidatingAdmissionPolicyBinding", "p",
        """
        spec: {policyName: p, validationActions: [Deny],
          paramRef: {name: names, parameterNotFoundAction: Deny}}
        """, in: group)
      + manifest("Limit", "names", "size: 3", in: "example.test/v1") + crd("Limit")
    let maps = manifest("ConfigMap", "ok") + manifest("ConfigMap", "long")
    let findings = try await areInInput ? validating(maps + policy) : validating(maps, with: policy)
    #expect(findings.errors.map { $0.message.hasPrefix("configmap/long") } == [true])
  }

  private func claim(_ size: ByteString) -> ByteString {
    manifest(
      "PersistentVolumeClaim", "data",
      "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: \(size)}}}")
  }

  @Test("takes two objects of one name for two objects, but updates what the cluster has")
  func twins() async throws {
    let findings = try await validating(claim("1Gi") + claim("5Gi"))
    #expect(findings.errors == [])
    #expect(findings.warnings.count == 1)
    #expect(
      try await validating(claim("5Gi") + claim("1Gi"), with: claim("1Gi")).summary.failed == 1)
  }

  @Test("shares CRDs between units, and prefers a unit's own")
  func units() async throws {
    let cake = manifest("Cake", "a", "size: 9", in: "example.test/v1")
    let texts = [cake, crd("Cake", size: "maximum: 5") + cake, crd("Cake") + cake]
    let findings = try await ManifestValidation(ValidationOptions(), now: { 1 }, random: { 2 })
      .validate(texts.map { ClusterManifests([MemoryFile($0)]) })
    #expect(findings.summary.applied == 4)
    #expect(findings.summary.failed == 1)
    #expect(findings.warnings == [])
  }

  @Test(
    "accepts what becomes valid on its way to the store",
    arguments: [
      ("ConfigMap, metadata: {generateName: a-}", true),
      ("ConfigMap, metadata: {generateName: A_}", false),
      ("Secret, metadata: {name: a}, data: {k: 'ENC[x]'}, sops: {mac: m}", true),
      ("Secret, metadata: {name: a}, data: {'k?': 'ENC[x]'}, sops: {mac: m}", false),
      ("Secret, metadata: {name: a}, data: {k: 'ENC[x]'}", false),
      ("Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i, args: [~]}]}", true),
      ("Pod, metadata: {name: a}, spec: {containers: [{name: c, image: i, env: [~]}]}", false),
      ("ResourceQuota, metadata: {name: a}, spec: {hard: {pods: ~}}", true),
    ] as [(ByteString, Bool)])
  func unfinished(text: ByteString, isValid: Bool) async throws {
    let summary = try await validating("---\n{apiVersion: v1, kind: \(text)}").summary
    #expect(summary.applied == (isValid ? 1 : 0))
    #expect(summary.objects == 1)
  }

  @Test("skips on request only what could be a custom resource without its CRD")
  func missingSchemas() async throws {
    var options = ValidationOptions()
    options.ignoresMissingSchemas = true
    let versions = [
      "other.test/v1", "example.test/v2", "extensions/v1beta1", "networking.k8s.io/v1",
    ]
    let text = versions.map { manifest("Order", "a", in: $0) }.joined()
    let summary = try await validating(text, with: crd("Order"), options: options).summary
    #expect(summary.skipped == 1)
    #expect(summary.failed == 3)
  }
}
