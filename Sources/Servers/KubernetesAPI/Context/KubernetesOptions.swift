public import KeelsonAPIMachinery
public import KeelsonAdmission
package import KeelsonArchive
public import KeelsonControllers
package import KeelsonDocuments
public import KeelsonPrimitives
package import KeelsonProxy
public import KeelsonRegistry
package import KeelsonKubernetesWebhooks

/// The settings that kube-apiserver has flags for, other than those of authentication.
public struct KubernetesOptions: Sendable {
  public var admission = AdmissionSettings()
  public var runtimeConfig = RuntimeConfig()
  public var serviceRanges = ServiceRanges.Flags()
  package var proxy = ProxyOptions()
  package var webhookCredentials = AdmissionCredentials()
  var callsConversionWebhooks = true
  /// This member's endpoint in the `kubernetes` Service; nil if other machines cannot reach it.
  public var endpoint: ServerRecord?
  /// Returns the text of `/metrics`.
  public var exposition: @Sendable () -> ByteString = { "" }
  /// Returns the response of `InspectionEndpoint.health`. It must not block.
  package var health: @Sendable () -> Value = { .emptyObject }
  /// Returns the response of that endpoint with `view=cluster`: what all members say about themselves.
  package var clusterReport: @Sendable () async -> Value = { .emptyObject }
  /// Opens the backup target with its keys, if the member has one.
  package var archive: @Sendable () throws -> Archive? = { nil }
  /// Empty if the authorization mode alone decides.
  package var authorizers: [AuthorizerEntry] = []
  /// Returns whether the member has been asked to stop. It may still serve for a while.
  package var isShuttingDown: @Sendable () -> Bool = { false }

  public init() {}
}
