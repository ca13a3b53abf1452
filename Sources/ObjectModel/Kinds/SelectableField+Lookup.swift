public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

extension SelectableField {
  /// Returns the field that a selector names.
  /// - Throws: `BadRequest` with kube-apiserver's message, if the kind does not support the field.
  public static func named(_ name: ByteString, of type: ResourceType, version: ByteString)
    throws(APIError)
    -> SelectableField
  {
    let strategy = type.strategy.selectors
    let fields = strategy?.selectableFields(in: type.apiVersion(version))
    if let field = fields?[name] { return field }
    let isGeneric = fields == nil && !type.isCustom
    if name == "metadata.name" || name == "metadata.namespace" && (type.isNamespaced || isGeneric)
      || type.selectableFields(in: version).contains(name)
    {
      return SelectableField(paths: [path(name)])
    }
    if !isGeneric {
      throw .badRequest(strategy?.unsupportedSelectorMessage(name) ?? unsupportedMessage(name))
    }
    throw .badRequest(
      "\(GoText.quoted(name)) is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
    )
  }
}
