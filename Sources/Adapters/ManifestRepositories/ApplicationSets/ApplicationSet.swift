internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The Applications that Argo CD generates from an ApplicationSet, as far as the repository tells.
struct ApplicationSet {
  /// Why a generator or a template has no result.
  enum Problem: Error {
    /// Argo CD would fail too.
    case invalid(ByteString)
    /// It needs more than the repository, or a feature that is not implemented here.
    case unsupported(ByteString)
  }

  private(set) var applications: [RenderedObject] = []
  /// One for each generator that was not expanded.
  private(set) var omissions: [Omission] = []
  private(set) var errors: [(field: ByteString, message: ByteString)] = []
  /// The files from which Git generators have read parameters.
  private(set) var parameterFiles: [String] = []

  private let object: RenderedObject
  private let spec: Value
  private let templates: ParameterTemplates

  /// Returns nil for an object of another kind.
  /// - Parameter url: that of the checkout, in the form of `Sync.normalized`, if it is known.
  init?(_ object: RenderedObject, in checkout: Checkout, at url: ByteString? = nil) {
    guard object.value["kind"] == "ApplicationSet",
      object.value.string("apiVersion").hasPrefix("argoproj.io/")
    else { return nil }
    self.object = object
    spec = object.value["spec"] ?? .null
    templates = ParameterTemplates(of: spec)

    let title: ByteString = "ApplicationSet \(object.value.string("metadata", "name"))"
    var generators = Generators(templates, near: object.origin, in: checkout, at: url)
    for (index, entry) in spec.list("generators").enumerated() {
      let field: ByteString = "spec.generators[\(index)]"
      do throws(Problem) {
        for parameters in try generators.parameters(of: entry) {
          try add(application(for: parameters, of: entry))
        }
      } catch {
        switch error {
        case .invalid(let reason):
          errors.append((field, "Argo CD fails to expand \(title): \(reason)"))
        case .unsupported(let reason):
          omissions.append(Omission(.applicationSet, "\(title): \(reason)"))
        }
      }
    }
    parameterFiles = generators.files
    checkNames()
  }

  private mutating func add(_ application: Value) throws(Problem) {
    guard applications.count < RepositoryLimits.generatedApplications else {
      throw .unsupported(
        "it generates more than \(RepositoryLimits.generatedApplications) Applications")
    }
    var generated = RenderedObject(application, from: object.origin)
    generated.generator = object.value
    applications.append(generated)
  }

  private func application(for parameters: Value, of generator: Value) throws(Problem) -> Value {
    // A generator may override parts of the template. Its required fields are often left empty.
    let override = generator.object?.members.compactMap { $0.value["template"] }.first
    let template = Self.merged(override.flatMap(Self.withoutEmptyValues), into: spec["template"])
    var application = try templates.rendered(template, with: parameters)

    if let text = spec["templatePatch"]?.string {
      let patch = LoadedFile(
        name: "", bytes: Bytes(try templates.rendered(text, with: parameters).utf8))
      var documents: [Value] = []
      if let error = patch.forEachObject({ documents.append($0.value) }) {
        throw .invalid("its templatePatch gives no YAML: \(error.message)")
      }
      let project = application[path: "spec", "project"]
      application = Self.merged(documents.first, into: application).with(
        path: ["spec", "project"], project)
    }

    return application.with("apiVersion", object.value["apiVersion"]).with("kind", "Application")
      .with(path: ["metadata", "namespace"], object.value[path: "metadata", "namespace"])
  }

  private mutating func checkNames() {
    var seen: Set<ByteString> = []
    for name in applications.map({ $0.value.string("metadata", "name") }) {
      let field: ByteString = "spec.template.metadata.name"
      if !seen.insert(name).inserted {
        errors.append((field, "it generates two Applications with the name \(name)"))
      } else if !NameRules.isSubdomain(name) {
        errors.append((field, "it generates an Application with the invalid name \"\(name)\""))
      }
    }
  }

  private static func merged(_ patch: Value?, into base: Value?) -> Value {
    .object(MergePatch.merged(patch?.object ?? .init(), into: base?.object ?? .init()))
  }

  private static func withoutEmptyValues(_ value: Value) -> Value? {
    guard let members = value.object?.members else {
      return [.null, "", .array([])].contains(value) ? nil : value
    }
    let rest = members.reduce(Value.emptyObject) { $0.with($1.name, withoutEmptyValues($1.value)) }
    return rest == .emptyObject ? nil : rest
  }
}
