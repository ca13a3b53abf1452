package import KeelsonPrimitives

extension Archive {
  /// Returns the feature level that the store had at a revision of a plan, or nil if no object tells it.
  ///
  /// A level never falls, so the first object in which a member wrote that revision decides.
  package func level(at revision: Revision, of plan: RestorePlan) throws -> FeatureLevel? {
    var backup = plan.base
    var segments = plan.segments
    if !backup.isFromMember {
      guard let catalog = try catalogs(only: backup.timeline).first else { return nil }
      let candidates = catalog.backups.filter(\.isFromMember)
      guard let earlier = candidates.last(where: { $0.position.revision <= revision }) else {
        return nil
      }
      backup = earlier
      segments = catalog.segments
    }
    if let level = backup.level, level >= .newest { return .newest }

    var name = backup.dataName
    if backup.position.revision < revision {
      guard let segment = segments.first(where: { $0.end.revision >= revision }) else { return nil }
      name = segment.name(in: backup.timeline)
    }
    let header = try read(name, 0..<Int64(FrameCodec.fixedHeaderBytes))
    if FrameCodec.storesAuthors(header: header) { return .authors }
    // The release that added batches also added the hash.
    return backup.level ?? (backup.liveHash == nil ? .timelines : .batches)
  }
}

extension BackupManifest {
  /// `backup create` writes format 1 at every level.
  fileprivate var isFromMember: Bool { level != nil || origin != Origin() }
}
