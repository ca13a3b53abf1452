internal import KeelsonEtcdProtocol
package import KeelsonPrimitives

extension StoreClient {
  /// Returns the IDs of the endpoint's member and of its current leader.
  ///
  /// If Status requires authentication, only the absence of a leader can be detected: the member is nil, and the leader
  /// is `MemberID.none` or nil.
  package func leader(
    timeout: Timeout
  ) async throws(KeelsonError) -> (member: MemberID?, leader: MemberID?) {
    do throws(KeelsonError) {
      let status = try await status(timeout: timeout)
      return (status.header.member, status.leader)
    } catch {
      guard error.isStaleLogin || error.code == .permissionDenied else { throw error }
      do throws(KeelsonError) {
        let _: Etcdserverpb_StatusResponse = try await call(
          Method.status, Etcdserverpb_StatusRequest(), repeating: .unsent, needsLeader: true,
          timeout: timeout)
        return (nil, nil)
      } catch {
        return (nil, error.message.contains("etcdserver: no leader") ? MemberID.none : nil)
      }
    }
  }
}
