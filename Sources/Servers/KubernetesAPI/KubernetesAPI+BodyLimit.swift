internal import KeelsonAPIMachinery
internal import KeelsonEncoding
package import KeelsonHTTPServer
internal import KeelsonPrimitives
internal import KeelsonRequests

extension KubernetesAPI {
  private static let applyBodyLimit: ServerConfiguration.BodyLimit = {
    let (bytes, form) = (BatchLimits.applyBodyBytes, ResponseFormat(.json))
    return (bytes, (form.contentType, APIError.tooLarge(bytesMax: bytes).responseBody(form)))
  }()

  /// Returns the body limit of an atomic apply, or nil for any other request.
  package static func largeBodyLimit(for request: HTTPRequest) -> ServerConfiguration.BodyLimit? {
    guard request.method == "POST", request.path.hasPrefix("/apis/keelson.dev/"),
      request.path.hasSuffix("/apply")
    else { return nil }
    return applyBodyLimit
  }
}
