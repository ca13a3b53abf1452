internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonRequests

/// The two APIs that a console may read. Each has its own credentials, and decides on its own what
/// the user sees: no right in one of them shows anything of the other.
struct ConsoleSources: Sendable {
  let keys: KeyBrowser?
  let objects: ConsoleAPI?

  func response(to path: String, _ query: QueryParameters) async -> ConsoleAPI.Response {
    switch path {
    case "/api/session":
      let session = await objects?.response(to: path, query) ?? (200, .emptyObject)
      let endpoints = keys.map { Value.string(ByteString($0.endpoints)) }
      return (session.status, session.body.with("endpoints", endpoints))
    case "/api/keys":
      return await keys?.response(to: query)
        ?? ConsoleAPI.failure(404, "the console was started without --endpoints")
    default:
      return await objects?.response(to: path, query)
        ?? ConsoleAPI.failure(404, "the console was started without --kubeconfig")
    }
  }
}
