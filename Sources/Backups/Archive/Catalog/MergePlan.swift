internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Which segments of a timeline are to be merged, and which have been (ADR 27).
package struct MergePlan {
  /// Consecutive segments, each list of which becomes one. The newest come first, because restores need them most.
  package private(set) var runs: [[ArchiveSegment]] = []
  /// The merged segments that make others redundant.
  package private(set) var replacements: [(merged: ArchiveSegment, sources: [ArchiveSegment])] = []

  /// After the newest full backup, so many segments of one level make one of the next.
  private static let fanIn = 32
  private static let runLengthMax = 1_024

  /// - Parameter isReadable: whether a segment may be merged.
  package init(_ catalog: TimelineCatalog, isReadable: (ArchiveSegment) -> Bool) {
    var needed: [ArchiveSegment] = []
    for segment in catalog.segments {
      if let merged = replacements.last?.merged, merged.end.covers(segment.end),
        segment.start.covers(merged.start)
      {
        replacements[replacements.count - 1].sources.append(segment)
        continue
      }
      needed.append(segment)
      if segment.level > 0 { replacements.append((segment, [])) }
    }
    replacements.removeAll { $0.sources.isEmpty }

    // A run never spans a full backup, so that retention can delete whole objects.
    var laterBackups = catalog.backups.map(\.position.revision)[...]
    var (run, end, bytes): ([ArchiveSegment], ArchivePosition?, Int64) = ([], nil, 0)
    var (found, lastTime) = ([[ArchiveSegment]](), WallTime(nanoseconds: 0))
    func finishRun(isFull: Bool = false) {
      if run.count >= (isFull || !laterBackups.isEmpty ? 2 : Self.fanIn) { found.append(run) }
      (run, end, bytes) = ([], nil, 0)
    }
    for segment in needed {
      while let next = laterBackups.first, next < segment.end.revision {
        finishRun()
        laterBackups.removeFirst()
      }
      // The name of the first segment after a clock went back is what shows that a time is ambiguous.
      let followsClockStep = segment.time < lastTime.earlier(by: TimelineCatalog.clockTolerance)
      lastTime = segment.time
      // A source is fetched with one request, so that its deletion never interrupts a reader halfway.
      guard segment.byteCount <= ArchiveObjectReader.chunkBytes,
        segment.level < ArchiveSegment.finalLevel,
        !followsClockStep, isReadable(segment)
      else {
        finishRun()
        continue
      }
      if run.count == Self.runLengthMax
        || bytes + segment.byteCount > ArchiveLimits.mergedSegmentBytes
      {
        finishRun(isFull: true)
      }
      if let first = run.first, let end {
        let connects = end.advanced(by: segment) != nil || end.covers(segment.end)
        let isOtherLevel = laterBackups.isEmpty && segment.level != first.level
        if !connects || !segment.start.covers(first.start) || isOtherLevel { finishRun() }
      }
      run.append(segment)
      (end, bytes) = (
        end.map { $0.advanced(by: segment) ?? $0 } ?? segment.end, bytes + segment.byteCount
      )
    }
    finishRun()
    runs = found.reversed()
  }
}
