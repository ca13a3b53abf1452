internal import KeelsonDocuments
internal import KeelsonPrimitives

/// What reading a part of a repository has touched and noticed, besides its objects.
///
/// It is a value, so a walk that has to start again simply drops its trail.
struct Trail {
  var notes: [Note] = []
  /// The files that have been rendered, or that were part of a build which failed or was skipped.
  var consumed: Set<String> = []
  /// The links that a build has used, by their places.
  var usedLinks: Set<String> = []
  /// The files that an Application leaves out because of a directive in them.
  var skippedByArgo: Set<String> = []
  /// The Applications of each ApplicationSet, in the form in which a cluster has it.
  var generated: [Value: [RenderedObject]] = [:]
  /// The Applications whose path leads to a chart.
  var chartApplications: Set<Value> = []
  /// Whether some folders were not built, because the input did not seem to need them.
  var hasSkippedBuilds = false
  /// The ConfigMaps and Secrets that were to supply variables, and were not found.
  var missingVariables: Set<ObjectName> = []
  /// The variables that have a note because nothing defines them.
  var undefinedVariables: Set<ByteString> = []

  mutating func add(_ other: Trail) {
    notes += other.notes
    consumed.formUnion(other.consumed)
    usedLinks.formUnion(other.usedLinks)
    skippedByArgo.formUnion(other.skippedByArgo)
    generated.merge(other.generated) { $1 }
    chartApplications.formUnion(other.chartApplications)
    hasSkippedBuilds = hasSkippedBuilds || other.hasSkippedBuilds
    missingVariables.formUnion(other.missingVariables)
    undefinedVariables.formUnion(other.undefinedVariables)
  }

  func applications(of object: RenderedObject) -> [RenderedObject] {
    object.value["kind"] == "ApplicationSet" ? generated[object.value] ?? [] : []
  }
}
