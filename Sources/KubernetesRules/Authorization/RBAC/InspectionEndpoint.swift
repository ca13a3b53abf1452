package import KeelsonPrimitives

/// The routes of the Kubernetes API that use what only this store knows.
package enum InspectionEndpoint: ByteString, Sendable {
  case history = "/apis/keelson.dev/v1/history"
  case search = "/apis/keelson.dev/v1/search"
  case health = "/apis/keelson.dev/v1/health"
  case recover = "/apis/keelson.dev/v1/recover"
  case undo = "/apis/keelson.dev/v1/undo"
  case revoke = "/apis/keelson.dev/v1/revoke"
  case usage = "/apis/keelson.dev/v1/usage"

  /// Returns the right that the route needs, besides those to read the objects in its response.
  package func attributes(namespace: ByteString) -> AuthorizationAttributes {
    switch self {
    // Not `get`, which several default roles have on all resources. An undo also authorizes each of
    // its writes.
    case .history, .undo:
      AuthorizationAttributes(
        "read", "history", apiGroup: "keelson.dev", version: "v1", namespace: namespace)
    // It skips admission, so the administrator of a namespace must not have it.
    case .recover:
      AuthorizationAttributes("recover", "history", apiGroup: "keelson.dev", version: "v1")
    case .revoke: AuthorizationAttributes("revoke", "users", apiGroup: "keelson.dev", version: "v1")
    case .search: AuthorizationAttributes("get", path: "/apis")
    case .health: AuthorizationAttributes("get", "health", apiGroup: "keelson.dev", version: "v1")
    case .usage where namespace.isEmpty:
      AuthorizationAttributes("get", "usage", apiGroup: "keelson.dev", version: "v1")
    // The status of a namespace's quotas shows the same kind of numbers.
    case .usage:
      AuthorizationAttributes("list", "resourcequotas", version: "v1", namespace: namespace)
    }
  }
}
