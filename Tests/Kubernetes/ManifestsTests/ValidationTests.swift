import Documents
import Manifests
import Primitives
import Testing

func validating(
  _ text: ByteString, with context: ByteString = "", options: ImportOptions = ImportOptions()
) async throws -> ManifestValidation.Findings {
  let validation = ManifestValidation(options, now: { 1_700_000_000 }, random: { 2 })
  #expect(try await validation.assume([MemoryFile(context)]) == [])
  return try await validation.validate([MemoryFile(text)])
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

  @Test("skips on request only what could be a custom resource without its CRD")
  func missingSchemas() async throws {
    var options = ImportOptions()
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
