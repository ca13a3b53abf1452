internal import APIMachinery
internal import Documents

extension Cells {
  static func withDefault(_ object: Value, _ kind: String) -> String {
    let isDefault = ["", "beta."].contains { stage in
      object.text("metadata", "annotations", "\(kind).\(stage)kubernetes.io/is-default-class")
        == "true"
    }
    return object.text("metadata", "name") + (isDefault ? " (default)" : "")
  }
}
