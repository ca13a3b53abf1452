import KeelsonDocuments
import KeelsonPrimitives

// Each function returns one YAML document, so `+` makes a file of several. Further fields are given
// in flow style.

let ownURL = "https://example.test/team/own.git"
let localServer = "server: 'https://kubernetes.default.svc'"

func yaml(_ text: String) throws -> Value {
  var reader = DocumentReader(Bytes(text.utf8))
  return try reader.next()?.value ?? .null
}

/// - Parameter name: it may be followed by further metadata.
func object(
  _ apiVersion: String, _ kind: String, _ name: String, in namespace: String? = nil,
  _ fields: String = ""
) -> String {
  let home = namespace.map { ", namespace: \($0)" } ?? ""
  return
    "---\napiVersion: \(apiVersion)\nkind: \(kind)\nmetadata: {name: \(name)\(home)}\n\(fields)\n"
}

func configMap(_ name: String, in namespace: String? = "default", _ data: String = "") -> String {
  object("v1", "ConfigMap", name, in: namespace, "data: {\(data)}")
}

func pod(_ name: String, in namespace: String? = nil, image: String = "shop", _ spec: String = "")
  -> String
{
  object(
    "v1", "Pod", name, in: namespace, "spec: {containers: [{name: c, image: \(image)}], \(spec)}")
}

func deployment(_ name: String, in namespace: String? = "default", container: String = "") -> String
{
  let template =
    "{metadata: {labels: {app: a}}, spec: {containers: [{name: c, image: i, \(container)}]}}"
  return object(
    "apps/v1", "Deployment", name, in: namespace,
    "spec: {selector: {matchLabels: {app: a}}, template: \(template)}")
}

func namespace(_ name: String, level: String? = nil) -> String {
  object(
    "v1", "Namespace",
    name + (level.map { ", labels: {pod-security.kubernetes.io/enforce: \($0)}" } ?? ""))
}

func limitRange(in namespace: String) -> String {
  object("v1", "LimitRange", "a", in: namespace, "spec: {limits: [{type: Pod, max: {cpu: '1'}}]}")
}

/// Returns a policy for pods, and its binding.
func policy(_ expression: String, parameters: String? = nil) -> String {
  let version = "admissionregistration.k8s.io/v1"
  let rule = "{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}"
  let kind = parameters == nil ? "" : "paramKind: {apiVersion: v1, kind: ConfigMap}"
  let reference = parameters.map {
    "paramRef: {name: \($0), namespace: default, parameterNotFoundAction: Deny}"
  }
  return object(
    version, "ValidatingAdmissionPolicy", "p",
    "spec: {validations: [{expression: \"\(expression)\"}], matchConstraints: {resourceRules: [\(rule)]}, \(kind)}"
  )
    + object(
      version, "ValidatingAdmissionPolicyBinding", "p",
      "spec: {policyName: p, validationActions: [Deny], \(reference ?? "")}")
}

/// Returns the CRD of the kind Order.
func orders(
  scope: String = "Namespaced", schema: String = "x-kubernetes-preserve-unknown-fields: true",
  metadata: String = ""
) -> String {
  let version =
    "{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, \(schema)}}}"
  return object(
    "apiextensions.k8s.io/v1", "CustomResourceDefinition", "orders.example.test, \(metadata)",
    "spec: {group: example.test, scope: \(scope), names: {plural: orders, kind: Order}, versions: [\(version)]}"
  )
}

func order(_ name: String, in namespace: String? = nil, _ fields: String = "") -> String {
  object("example.test/v1", "Order", name, in: namespace, fields)
}

let orderSchema = """
  {"type": "object", "properties": {"spec": {"type": "object", "additionalProperties": false, "required": ["most"],
    "x-kubernetes-validations": [
      {"rule": "!has(self.size) || self.size <= self.most", "message": "too large"},
      {"rule": "!has(self.link) || self.link.startsWith('/')", "message": "not absolute"}],
    "properties": {"size": {"type": ["integer", "null"]}, "most": {"type": "integer", "default": 5},
      "link": {"type": "string", "pattern": "^[/a-c]+$"}, "mode": {"type": "string", "enum": ["fast"]}}}}}
  """

// MARK: Flux

func flux(
  _ name: String, _ path: String, source: String = "flux-system", kind: String = "GitRepository",
  in namespace: String = "flux-system", _ spec: String = ""
) -> String {
  object(
    "kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, in: namespace,
    "spec: {path: '\(path)', sourceRef: {kind: \(kind), name: \(source)}, \(spec)}")
}

func fluxSource(
  _ kind: String, _ name: String, in namespace: String = "flux-system", _ spec: String = ""
) -> String {
  object("source.toolkit.fluxcd.io/v1", kind, name, in: namespace, "spec: {\(spec)}")
}

func release(_ name: String, in namespace: String? = "default", _ spec: String = "") -> String {
  object("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, in: namespace, "spec: {\(spec)}")
}

/// Returns the `postBuild` of a Kustomization that takes its variables from one object.
func variables(from kind: String, _ name: String) -> String {
  "postBuild: {substituteFrom: [{kind: \(kind), name: \(name)}]}"
}

/// Returns an entry of `patches`.
func patch(_ text: String, of kind: String? = nil) -> String {
  "{patch: \(Value.string(ByteString(text)).jsonText), \(kind.map { "target: {kind: \($0)}" } ?? "")}"
}

// MARK: Argo CD

/// The namespace of its destination is its name, unless `destination` says otherwise.
func application(
  _ name: String, _ path: String, url: String = ownURL, source: String = "",
  destination: String? = nil,
  _ spec: String = ""
) -> String {
  object(
    "argoproj.io/v1alpha1", "Application", name, in: "argocd",
    """
    spec: {source: {repoURL: '\(url)', path: '\(path)', \(source)},
      destination: {\(destination ?? "\(localServer), namespace: \(name)")}, \(spec)}
    """)
}

func project(_ spec: String) -> String {
  object("argoproj.io/v1alpha1", "AppProject", "team", in: "argocd", "spec: {\(spec)}")
}

let createsNamespace = "syncPolicy: {syncOptions: [CreateNamespace=true]}"
let restrictsNamespace = """
  syncPolicy: {syncOptions: [CreateNamespace=true], \
  managedNamespaceMetadata: {labels: {pod-security.kubernetes.io/enforce: baseline}}}
  """
