public import APIMachinery
public import Documents
internal import Kinds

extension Value {
  /// An object of a kind as an API server holds it: what is never absent from an answer is there, if need be as null or
  /// zero, what says nothing is not, and amounts and times are written in their one way. No defaults are filled in.
  public func inResponseForm(_ type: SchemaType) -> Value {
    let shaped = ObjectDefaults.normalized(self, type)
    return type.builtInIndex == nil ? shaped : ResponseForm.completed(shaped, type)
  }
}
