internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives

extension BootstrapRecord {
  /// Where the chart mounts the pod's token, and the CA of the Kubernetes cluster that runs it.
  private static let credentials = "/etc/keelson/api"
  private static let timeoutSeconds = 3.0
  /// Each conflict means that another pod has written, and there are five at most.
  private static let attemptsMax = 5

  /// Changes the record in the release's ConfigMap atomically.
  static func update<Result>(
    of pod: PodSettings, _ change: (inout BootstrapRecord) -> Result
  ) async throws -> Result {
    let path = "/api/v1/namespaces/\(pod.namespace)/configmaps/\(pod.recordName)"
    let client = APIClient(
      try KubernetesAccess(serviceAccount: credentials), timeoutSeconds: timeoutSeconds)
    for _ in 0..<attemptsMax {
      guard let object = try await body(of: client.send("GET", path)) else { continue }
      let pairs = (object["data"]?.object?.members ?? []).map {
        (String($0.name), String($0.value.string ?? ""))
      }
      let stored = try BootstrapRecord(Dictionary(pairs) { $1 })
      var record = stored
      let result = change(&record)
      if record == stored { return result }

      // The object has the resourceVersion that was read.
      let data = record.entries.reduce(Value.emptyObject) {
        $0.with(ByteString($1.key), .string(ByteString($1.value)))
      }
      let response = try await client.send(
        "PUT", path, query: [("fieldManager", "keelsonctl")], body: object.with("data", data).json)
      if try body(of: response) != nil { return result }
    }
    throw Failure(.error, "it changes too often")
  }

  /// Returns the object in the response; nil after a conflict.
  private static func body(of response: (status: Int, body: Value)) throws(Failure) -> Value? {
    switch response.status {
    case 200: return response.body
    case 409: return nil
    default: throw Failure(.error, "status \(response.status): \(response.body.string("message"))")
    }
  }
}
