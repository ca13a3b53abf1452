internal import KeelsonClient
internal import KeelsonPrimitives

extension Session {
  /// Returns the names of the members that do not confirm within a few seconds that they have applied a revision.
  func members(_ all: [KeelsonClient.Member], notReaching revision: Revision) async -> [String] {
    var confirmed = await members(at: settings.endpoints, reaching: revision)
    confirmed += await members(
      at: all.filter { !confirmed.contains($0.member) }.flatMap(\.clientURLs), reaching: revision)
    // A member without a name has never started.
    return all.filter { !confirmed.contains($0.member) && !$0.name.isEmpty }.map(\.name)
  }

  private func members(at endpoints: [String], reaching revision: Revision) async -> [MemberID] {
    await concurrently(endpoints) { [settings] endpoint -> MemberID? in
      guard let client = try? settings.client(of: [endpoint]) else { return nil }
      for _ in 0..<50 {
        do throws(KeelsonError) {
          let header = try await client.status().header
          if header.revision >= revision { return header.member }
        } catch { return nil }
        try? await Task.sleep(for: .milliseconds(100))
      }
      return nil
    }.compactMap(\.self)
  }
}
