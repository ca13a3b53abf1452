internal import Admission
internal import MVCC

/// Caches the admission policies and webhook configurations, which rarely change and which every write needs.
typealias AdmissionPolicyCache = PrefixCache<AdmissionPolicies>

extension AdmissionPolicyCache {
  convenience init(_ store: Store) {
    self.init(store, prefixes: AdmissionPolicies.prefixes, empty: AdmissionPolicies())
  }

  func refresh() throws(StoreError) -> AdmissionPolicies { try refresh { $0.updated($1) } }
}
