package enum RepositoryLimits {
  /// The size of kustomize's output, and of its input if each file counts as often as it is included.
  static let builtBytes = 1 << 30
  /// The number of files of one build, counted likewise.
  static let builtFiles = 100_000
  /// The number of kustomize processes that run at once.
  static let parallelBuilds = 8
  /// How deep kustomizations, Flux Kustomizations, Applications or variables may be nested.
  static let repositoryDepth = 32
  /// The number of Flux Kustomizations and Applications that one run follows.
  static let followedSources = 20_000
  /// The number of alternatives that the braces of one pattern stand for.
  static let patternAlternatives = 1_024
  /// The number of Applications that one ApplicationSet generates.
  static let generatedApplications = 5_000
  /// The steps that one Go template may take, and the size of a text that it produces.
  static let templateSteps = 100_000
  static let templateBytes = 1 << 20
  /// How often a cluster is read again because its first syncs were applied in another form.
  static let syncRevisions = 8
  /// How much the substitution of variables may add to one object.
  static let substitutedBytes = 4 << 20
  /// How long one run of kustomize may take.
  static let renderSeconds = 300
  /// The number of folders that are searched for the files around the input.
  static let surroundingFolders = 50_000
  /// The total size of those files.
  static let surroundingBytes = 512 << 20
  /// The number of groups in which the access of a repository's parts is reviewed.
  static let combinations = 32
  package static let schemaBytes = 16 << 20
  package static let schemaSeconds = 30
  /// How often a schema is requested from a server that responds with 429 or 5xx.
  package static let schemaAttempts = 4
  /// The longest `Retry-After` that is honored.
  package static let schemaRetrySeconds = 30
  /// The number of schemas that one run downloads.
  package static let schemaDownloads = 2_000
}
