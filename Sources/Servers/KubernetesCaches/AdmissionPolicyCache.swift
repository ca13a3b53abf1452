package import KeelsonAPIMachinery
package import KeelsonAdmission
package import KeelsonKubernetesRuntime
internal import KeelsonMember

/// Caches the admission policies and webhook configurations, which rarely change and which every write needs.
package typealias AdmissionPolicyCache = PrefixCache<AdmissionPolicies>

extension AdmissionPolicyCache {
  package convenience init(
    _ store: DecryptingStore, _ settings: AdmissionSettings = AdmissionSettings()
  ) {
    self.init(
      store, prefixes: AdmissionPolicies.prefixes(for: settings), empty: AdmissionPolicies())
  }

  package func refresh() throws(APIError) -> AdmissionPolicies {
    try refresh { last, records in
      last.updated(records) { key, compile in CrashGuard.load.run(for: key, compile) != nil }
    }
  }
}
