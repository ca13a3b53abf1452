internal import ArgumentParser
internal import Glibc
internal import KeelsonManifestFolders
internal import KeelsonManifestRepositories
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The flags with which `validate` and `check-access` read a repository.
struct RepositoryOptions: ParsableArguments {
  @Option(
    name: .customLong("var"), valueName: "name=value",
    help: "The value of a Flux variable that the repository lacks; may be repeated.")
  var variables: [String] = []

  @Flag(help: "Let kustomize fetch the URLs that kustomizations name.")
  var fetchRemoteBases = false

  @Flag(help: "Skip the files that neither Flux nor Argo CD applies to a cluster.")
  var onlyApplied = false

  @Flag(help: "Treat a Flux variable that nothing defines as unknown, instead of as an error.")
  var allowUndefinedVariables = false

  @Option(
    valueName: "restrictor",
    help: "LoadRestrictionsNone if Argo CD lets kustomizations read files outside their folders.",
    completion: .list(Self.restrictors))
  var loadRestrictor = Self.restrictors[0]

  @Flag(help: "Fail if objects or charts could not be checked.")
  var failOnUnchecked = false

  @Option(
    valueName: "cause",
    help:
      "Do not fail because of what is unchecked for this cause, such as unrendered-chart; may be repeated.",
    completion: .list(Self.causes))
  var allowUnchecked: [String] = []

  private static let restrictors = ["LoadRestrictionsRootOnly", "LoadRestrictionsNone"]
  private static let causes = Omission.Cause.allCases.filter(\.leavesGap).map {
    String($0.rawValue)
  }

  func gapPolicy() throws(Failure) -> GapPolicy {
    var policy = GapPolicy()
    policy.failsOnUnchecked = failOnUnchecked
    for name in allowUnchecked.flatMap({ $0.split(separator: ",") }) {
      guard let cause = Omission.Cause(rawValue: ByteString(name)), cause.leavesGap else {
        throw .badArguments("--allow-unchecked takes \(Self.causes.joined(separator: ", "))")
      }
      policy.allowed.insert(cause)
    }
    return policy
  }

  /// - Parameter names: the values of `-f`.
  /// - Parameter kustomizations: the values of `-k`.
  /// - Parameter base: the options that no flag of this group sets.
  func read(
    _ names: [String], kustomizations: [String] = [], isRecursive: Bool,
    excluding patterns: [String], _ base: Repository.Options = .init()
  ) throws(Failure) -> Repository {
    var options = base
    options.search.isRecursive = isRecursive
    options.search.excluded = patterns
    options.fetchesRemoteBases = fetchRemoteBases
    options.isLimitedToApplied = onlyApplied

    guard Self.restrictors.contains(loadRestrictor) else {
      throw .badArguments("--load-restrictor must be \(Self.restrictors.joined(separator: " or "))")
    }
    options.toolSettings.restrictsLoading = loadRestrictor == Self.restrictors[0]
    options.toolSettings.mayAddVariables = allowUndefinedVariables

    for entry in variables {
      let name = entry.prefix { $0 != "=" }
      guard !name.isEmpty, name != entry else { throw .badArguments("--var must be NAME=VALUE") }
      options.variables[ByteString(name)] = ByteString(entry.dropFirst(name.count + 1))
    }

    var paths: [String] = []
    var streams: [String] = []
    for name in names {
      var status = stat()
      let isStream = name == "-" || name == "/dev/stdin" || name.hasPrefix("/dev/fd/")
      let exists = unsafe !isStream && stat(name, &status) == 0
      switch exists ? status.st_mode & S_IFMT : 0 {
      case S_IFREG where options.search.excludes(name): continue
      case S_IFREG, S_IFDIR: paths.append(name)
      default: streams.append(name)
      }
    }
    let piped =
      try ManifestFiles.find(streams, isRecursive: false)
      + kustomizations.map(ManifestFiles.rendered)
    do { return try Repository(paths, and: piped, options) } catch {
      throw Failure(searching: error)
    }
  }
}
