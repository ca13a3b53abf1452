import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonManifestFolders
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import KeelsonProcessHarness
import KeelsonTestSupport
import Synchronization
import Testing

/// A Git repository in memory, which is checked as `validate -R --ignore-missing-schemas` does.
final class Sample {
  enum Flag {
    case exclude(String), with(String), skip(String), variable(String, String)
    case allow(Omission.Cause)
    /// The JSON Schema of the kind Order, version v1.
    case schema(String)
    case release(String)
    case failOnUnchecked, strictReferences, onlyApplied, allowUndefinedVariables
    case unrestrictedLoading, notRecursive
  }

  struct Outcome {
    let verdict: RepositoryValidation.Verdict
    let builds: [BuildInput]

    var findings: ManifestValidation.Findings { verdict.findings }
    var passes: Bool { verdict.passes }
    var text: String { String(ValidationFormat.text.render(findings)) }
    var errors: [String] { findings.errors.map(Self.line) }
    var warnings: [String] { findings.warnings.map(Self.line) }
    var warnedFiles: [String] { findings.warnings.map(Self.file).sorted() }
    var valid: [String] { findings.valid.map { String($0.title) }.sorted() }
    var causes: Set<Omission.Cause> { Coverage(findings).causes }
    var unknownVariables: [String] { findings.unknownVariables.map { String($0) } }

    func warns(_ words: String) -> Bool { warnings.contains { $0.contains(words) } }

    func subjects(_ cause: Omission.Cause) -> [String] {
      findings.skipped.compactMap(\.omission).filter { $0.cause == cause }.map {
        String($0.subject)
      }
    }

    static func file(_ error: ManifestError) -> String {
      String(String(error.file).trimmingPrefix("./"))
    }

    private static func line(_ error: ManifestError) -> String {
      String(String(error.description).trimmingPrefix("./"))
    }
  }

  var tree = MemoryTree()
  var engine: TestBuilder.Engine

  /// The long run has the real kustomize in all tests, which also checks the stand-in.
  init(_ engine: TestBuilder.Engine = .standIn, _ files: [String: String] = [:]) {
    let isLong = TestSettings.size(false, long: true)
    self.engine = engine == .standIn && isLong && Programs.hasPeers ? .kustomize : engine
    tree[".git"] = .folder
    write(files)
  }

  convenience init(_ files: [String: String]) { self.init(.standIn, files) }

  func write(_ files: [String: String]) {
    for (path, text) in files {
      tree[path] = .file(text)
    }
  }

  /// Writes the files of a cluster as `flux bootstrap` leaves them.
  @discardableResult
  func bootstrap(_ objects: String...) -> Sample {
    write([
      "cluster/sync.yaml": flux("flux-system", "./cluster"), "cluster/apps.yaml": objects.joined(),
    ])
    return self
  }

  func check(_ paths: [String] = ["."], _ flags: Flag...) async throws -> Outcome {
    try await check(paths, flags)
  }

  func check(_ flags: Flag...) async throws -> Outcome { try await check(["."], flags) }

  private func check(_ paths: [String], _ flags: [Flag]) async throws -> Outcome {
    let builder = TestBuilder(engine)
    var (options, validation) = try settings(flags, builder)
    var whole = options
    whole.isLimitedToApplied = false
    let given = flags.compactMap { if case .with(let path) = $0 { path } else { nil } }
    validation.given = try Repository(given, whole)
    options.hasStrictReferences = flags.contains {
      if case .strictReferences = $0 { true } else { false }
    }

    let verdict = try await validation.verdict(on: Repository(paths, options))
    let builds = builder.inputs.withLock { $0 }
    #expect(Set(builds).count == builds.count, "a build has run twice")
    return Outcome(verdict: verdict, builds: builds)
  }

  private func settings(_ flags: [Flag], _ builder: TestBuilder) throws
    -> (Repository.Options, RepositoryValidation)
  {
    var options = Repository.Options()
    options.tree = tree
    options.builds = Builds(by: builder)
    options.search.isRecursive = true
    var validation = RepositoryValidation(
      now: { 1_700_000_000 }, random: { .random(in: 0 ... .max) })
    validation.options.ignoresMissingSchemas = true

    for flag in flags {
      switch flag {
      case .exclude(let pattern): options.search.excluded.append(pattern)
      case .skip(let kind): validation.options.skippedKinds.append(ByteString(kind))
      case .variable(let name, let value): options.variables[ByteString(name)] = ByteString(value)
      case .allow(let cause): validation.gaps.allowed.insert(cause)
      case .schema(let json):
        let schema = try CatalogSchema(Value(json: Bytes(json.utf8)))
        validation.schemas = {
          $0.kind == "Order" && $0.apiVersion == "example.test/v1" ? schema : nil
        }
      case .release(let version):
        validation.options.release = try #require(TargetRelease(version: ByteString(version)))
      case .failOnUnchecked: validation.gaps.failsOnUnchecked = true
      case .onlyApplied: options.isLimitedToApplied = true
      case .allowUndefinedVariables: options.toolSettings.mayAddVariables = true
      case .unrestrictedLoading: options.toolSettings.restrictsLoading = false
      case .notRecursive: options.search.isRecursive = false
      case .with, .strictReferences: break
      }
    }
    return (options, validation)
  }

  /// Returns the objects as their clusters get them, by name.
  func rendered(_ flags: Flag...) throws -> [String: Value] {
    Dictionary(try objects(flags).map { (String($0.string("metadata", "name")), $0) }) { $1 }
  }

  func objects(_ flags: [Flag] = []) throws -> [Value] {
    let repository = try Repository(["."], settings(flags, TestBuilder(engine)).0)
    var objects: [Value] = []
    for cluster in repository.clusters {
      _ = repository.forEachObject(in: cluster) { object, _, _ in objects.append(object) }
    }
    return objects
  }

  /// Expects that exactly these files have one error each, with these words in it.
  @discardableResult
  func expectErrors(
    _ expected: [String: String], in paths: [String] = ["."], _ flags: Flag...,
    sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> Outcome {
    let outcome = try await check(paths, flags)
    let errors = outcome.findings.errors
    let report = Comment(rawValue: outcome.text)
    #expect(!outcome.passes, report, sourceLocation: sourceLocation)
    #expect(
      errors.map(Outcome.file).sorted() == expected.keys.sorted(), report,
      sourceLocation: sourceLocation)
    for error in errors {
      let words = expected[Outcome.file(error)] ?? ""
      #expect(String(error.description).contains(words), report, sourceLocation: sourceLocation)
    }
    return outcome
  }

  @discardableResult
  func expectPass(
    in paths: [String] = ["."], _ flags: Flag..., sourceLocation: SourceLocation = #_sourceLocation
  ) async throws -> Outcome {
    let outcome = try await check(paths, flags)
    #expect(outcome.passes, "\(outcome.text)", sourceLocation: sourceLocation)
    return outcome
  }

  /// Expects a pass without a warning.
  func expectClean(
    in paths: [String] = ["."], _ flags: Flag..., sourceLocation: SourceLocation = #_sourceLocation
  ) async throws {
    let outcome = try await check(paths, flags)
    #expect(
      outcome.passes && outcome.warnings.isEmpty, "\(outcome.text)", sourceLocation: sourceLocation)
  }
}
