package import KeelsonManifests

extension ImportSummary {
  package func checkAtomic() throws(Failure) {
    if failed == 0 { return }
    throw Failure(.error, "nothing was written, because \(counted(failed, "object")) failed")
  }
}
