internal import Documents

struct PodTemplateStrategy: ResourceStrategy {
  var kinds: [String] { ["/PodTemplate"] }
  var allowsCreateOnUpdate: Bool { true }
  var returnsDeletedObject: Bool { true }
  var generation: GenerationPolicy { .countsChanges }
  var cells: [String: Cell] { Cells.podTemplateCells }

  var typeRules: TypeChecks { ["core.v1.PodTemplateSpec": { $0.checkTemplateMetadata($1) }] }
}

extension RuleChecker {
  /// Validates a template's labels and annotations. kube-apiserver's errors omit `metadata` from their paths.
  mutating func checkTemplateMetadata(_ template: Value) {
    checkLabels(template[path: "metadata", "labels"], at: "labels")
    checkAnnotations(template[path: "metadata", "annotations"], at: "annotations")
  }
}

extension Cells {
  fileprivate static let podTemplateCells: [String: Cell] = [
    "Containers": { object, _ in names(object.list("template", "spec", "containers")) },
    "Images": { object, _ in images(object.list("template", "spec", "containers")) },
    "Pod Labels": { object, _ in labels(object[path: "template", "metadata", "labels"]) },
  ]
}
