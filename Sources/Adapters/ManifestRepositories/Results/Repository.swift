package import KeelsonDocuments
package import KeelsonManifestFolders
package import KeelsonManifests
package import KeelsonPrimitives

/// The objects that a repository sends to each of its clusters, with the files that they come from.
///
/// The input may be any part of the repository. The other objects of its clusters are read too,
/// because they hold variables, CRDs and policies.
package struct Repository {
  package struct Options {
    package var tree: any FileTree = DiskTree()
    package var builds = Builds()
    package var search = ManifestSearch()
    /// The values of variables that the repository lacks.
    package var variables: [ByteString: ByteString] = [:]
    package var fetchesRemoteBases = false
    /// Whether the files that no cluster applies are skipped.
    package var isLimitedToApplied = false
    /// Whether each reference to a missing object is an error.
    package var hasStrictReferences = false
    package var toolSettings = ToolSettings()
    /// The kinds of the parameters of policies from elsewhere.
    package var parameterKinds: Set<ByteString> = []

    package init() {}
  }

  package internal(set) var clusters: [ClusterManifests] = []
  /// What could not be rendered.
  package internal(set) var errors: [ManifestError] = []
  /// The names of the source files in the input that no cluster applies.
  package internal(set) var unappliedFiles: Set<ByteString> = []
  package internal(set) var skipped: [ManifestError] = []
  /// What could not be read around the input. It may hold rules and variables for the input.
  package internal(set) var unread: [ManifestError] = []
  package internal(set) var unknownVariables: Set<ByteString> = []
  /// For each cluster and overlay, by name, another name that does not depend on the command line.
  package internal(set) var identifiers: [ByteString: ByteString] = [:]
  /// Whether input without objects is a mistake. Named files may all belong to other tools.
  package internal(set) var expectsObjects = false

  let options: Options
  let sources: SourceMap
  /// The names of the files in `clusters` that are not part of the input.
  var contextFiles: Set<ByteString> = []
  /// The objects that are not files on the disk, by the names of their files in `clusters`.
  var rendered: [ByteString: RenderedObject] = [:]
  /// Why Flux or Argo CD would fail, although the objects could be rendered.
  var rejections: [(error: ManifestError, object: RenderedObject?)] = []
  /// The objects with a setting that was not evaluated.
  var unjudged: [RenderedObject] = []
  var warnings: [ManifestError] = []
  var missingObjects: [MissingObject] = []
  /// The files around the input that may hold rules, but were checked with no part of it.
  var outsideRules: [String] = []
  /// The trails of all checkouts.
  var trail = Trail()
  /// The input that has no file, by name.
  var streams: [ByteString: any ManifestFile] = [:]

  package var hasUnknownValues: Bool { !sources.markers.isEmpty }

  /// Returns the files of a cluster that are part of the input.
  package func input(of cluster: ClusterManifests) -> [any ManifestFile] {
    cluster.files.filter { !contextFiles.contains($0.name) }
  }

  /// Whether all the input in a part comes from files that no cluster applies.
  package func isUnapplied(_ part: ClusterManifests) -> Bool {
    input(of: part).allSatisfy { file in
      unappliedFiles.contains(rendered[file.name].map { sources.names[$0.origin] } ?? file.name)
    }
  }

  /// Returns a text with the names of unknown variables in place of their markers.
  package func revealed(_ text: ByteString) -> ByteString { sources.markers.revealed(in: text) }

  /// Points a message about a file in `clusters` to its source.
  package func traced(_ message: ManifestError) -> ManifestError {
    if let stream = streams[message.file], !message.message.isEmpty {
      return sources.traced(message, in: stream)
    }
    return rendered[message.file].map { sources.traced(message, about: $0) } ?? message
  }

  /// Returns the charts that the input installs in a cluster.
  package func charts(in cluster: ClusterManifests) -> [UnrenderedChart] {
    input(of: cluster).flatMap { file in
      var objects: [Value] = []
      if let object = rendered[file.name] {
        objects = ([object] + trail.applications(of: object)).map(\.value)
      } else {
        file.forEachObject(mentioning: ["HelmRelease", "Application"]) { objects.append($0.value) }
      }
      return objects.compactMap {
        UnrenderedChart(
          $0, hasChartFolder: $0["kind"] == "Application" && trail.chartApplications.contains($0))
      }
    }
  }

  /// Calls `body` for each object of the input, with the files that hold it and render it.
  /// - Returns: the errors of the files that cannot be parsed.
  package func forEachObject(
    in cluster: ClusterManifests,
    _ body: (Value, _ source: ByteString, _ renderer: ByteString?) -> Void
  ) -> [ManifestError] {
    input(of: cluster).compactMap { file in
      let object = rendered[file.name]
      let source = object.map { sources.names[$0.origin] } ?? file.name
      return file.forEachObject {
        body($0.value, source, object?.renderer.map { sources.names[$0] })
      }
      .map { ManifestError(file: source, position: $0.position, message: $0.message) }
    }
  }
}
