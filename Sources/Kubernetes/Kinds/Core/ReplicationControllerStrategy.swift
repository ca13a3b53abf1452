internal import APIMachinery
internal import Documents
internal import Primitives

struct ReplicationControllerStrategy: UntypedStrategy {
  var kinds: [ByteString] { ["/ReplicationController"] }
  var generation: GenerationPolicy { .countsChanges }
  var useOfNameInDNS: ByteString? { "Pod names and hostnames" }
  var podTemplatePath: [ByteString]? { ["spec", "template"] }
  var orphansDependentsByDefault: Bool { true }
  var cells: [ByteString: Cell] { Cells.replicationControllerCells }

  func validateStatus(of object: Value) -> [FieldError] {
    validateReplicaCounts(
      of: object, ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas"])
  }

  func selectableFields(in apiVersion: ByteString) -> [ByteString: SelectableField]? {
    ["status.replicas": SelectableField(paths: [["status", "replicas"]], missing: "0")]
  }

  var defaults: DefaultValues { ["core.v1.ReplicationControllerSpec": ["replicas": 1]] }

  var computedDefaults: DefaultFunctions {
    ["core.v1.ReplicationController": { controller, _ in defaultController(&controller) }]
  }

  var typeChecks: TypeChecks { ["core.v1.ReplicationControllerSpec": { $0.checkController($1) }] }

  private func defaultController(_ controller: inout Value.Object) {
    guard case .object(var spec)? = controller["spec"],
      let labels = spec["template"]?[path: "metadata", "labels"]
    else { return }
    if spec["selector"] == nil { spec["selector"] = labels }
    controller["spec"] = .object(spec)
    guard case .object(var metadata)? = controller["metadata"], metadata["labels"] == nil else {
      return
    }
    metadata["labels"] = labels
    controller["metadata"] = .object(metadata)
  }
}

extension RuleChecker {
  mutating func checkController(_ spec: Value) {
    let labels = spec[path: "template", "metadata", "labels"]
    let selector = spec["selector"]?.object?.members ?? []
    if selector.isEmpty { required("selector") }
    if spec["template"] == nil { return required("template") }
    if !selector.allSatisfy({ labels?[$0.name] == $0.value }) {
      invalid(
        "template.metadata.labels", labels, "`selector` does not match template `labels`")
    }
    checkPodsKeepRunning(spec, of: "ReplicationController")
  }
}

extension Cells {
  fileprivate static let replicationControllerCells: [ByteString: Cell] = joined(
    joined(replicas, template),
    ["Selector": { object, _ in labels(object[path: "spec", "selector"]) }])
}
