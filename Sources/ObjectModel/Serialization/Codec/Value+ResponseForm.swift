public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds

extension Value {
  /// Returns the object as kube-apiserver would serialize it: never-omitted fields are null or zero, empty fields are
  /// dropped, and quantities and times are canonical. No defaults are applied.
  public func inResponseForm(_ type: SchemaType) -> Value {
    let shaped = ObjectDefaults.normalized(self, type)
    return type.builtInIndex == nil ? shaped : ResponseForm.completed(shaped, type)
  }
}
