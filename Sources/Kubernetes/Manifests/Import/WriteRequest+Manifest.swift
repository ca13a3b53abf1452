public import APIMachinery
internal import Documents
public import Registry
public import Requests

extension WriteRequest {
  /// Has a manifest applied, by the rules of `kubectl apply`: what it says becomes so, what it said last time and says no
  /// longer goes away, and all else stays.
  /// - Parameter kinds: the one of the manifest is among them.
  public init(
    applying manifest: Manifest, options: WriteOptions, kinds: ResourceTable, at stamp: RequestStamp
  ) throws(APIError) {
    let apiVersion = manifest.object["apiVersion"]?.text ?? ""
    try self.init(
      .configure, type: manifest.type, version: ResourceTable.groupAndVersion(apiVersion).version,
      namespace: manifest.namespace, name: manifest.name, body: manifest.object, options: options,
      kinds: kinds, at: stamp)
    applied = manifest.applied
  }
}
