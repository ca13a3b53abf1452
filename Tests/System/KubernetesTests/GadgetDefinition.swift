/// A custom kind for tests.
enum GadgetDefinition {
  /// Returns the CRD as YAML.
  /// - Parameter rest: the fields of its `spec` besides the names; at least the versions.
  static func text(_ rest: String) -> String {
    """
    apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: gadgets.shop.example}
    spec:
      group: shop.example
      scope: Namespaced
      names: {kind: Gadget, plural: gadgets}

    """ + rest.split(separator: "\n").map { "  \($0)\n" }.joined()
  }
}
