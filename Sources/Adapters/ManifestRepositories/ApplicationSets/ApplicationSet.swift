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
  private let template: Value?
  private let templatePatch: ByteString?
  private let templates: ParameterTemplates

  /// Returns nil for an object of another kind.
  /// - Parameter url: that of the checkout, in the form of `Sync.normalized`, if it is known.
  init?(_ object: RenderedObject, in survey: Survey, at url: ByteString? = nil) {
    guard object.value.isOf(kind: "ApplicationSet", group: "argoproj.io") else { return nil }
    self.object = object
    var spec = Fields(object.value["spec"], at: "spec")
    // These say when Applications are updated and deleted.
    spec.ignore(
      "syncPolicy", "strategy", "preservedFields", "ignoreApplicationDifferences",
      "applyNestedSelectors")
    templates = ParameterTemplates(&spec)
    template = spec.read("template", as: \.object).map(Value.object)
    templatePatch = spec.read("templatePatch", as: \.string)
    let entries = spec.list("generators")

    let title: ByteString = "ApplicationSet \(object.value.string("metadata", "name"))"
    if let field = spec.unread.first {
      omissions.append(Omission(.applicationSet, "\(title): \(field) is not evaluated"))
      return
    }

    var generators = Generators(templates, near: object.origin, in: survey, at: url)
    for (index, entry) in entries.enumerated() {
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
    for index in applications.indices {
      applications[index].causes.formUnion(generators.files)
    }
    parameterFiles = generators.files
    checkNames()
    checkFields()
  }

  private mutating func add(_ application: Value) throws(Problem) {
    guard applications.count < RepositoryLimits.generatedApplications else {
      throw .unsupported(
        "it generates more than \(RepositoryLimits.generatedApplications) Applications")
    }
    var generated = RenderedObject(application, from: object.origin)
    generated.inherit(from: object)
    generated.generator = object.value
    applications.append(generated)
  }

  private func application(for parameters: Value, of generator: Value) throws(Problem) -> Value {
    // A generator may override parts of the template. Its required fields are often left empty.
    let override = generator.object?.members.compactMap { $0.value["template"] }.first
    let template = Self.merged(override.flatMap(Self.withoutEmptyValues), into: self.template)
    var application = try templates.rendered(template, with: parameters)

    if let text = templatePatch {
      let patch = LoadedFile(
        name: "", bytes: Bytes(try templates.rendered(text, with: parameters).utf8))
      var documents: [Value] = []
      if let error = patch.forEachObject({ documents.append($0.value) }) {
        throw .invalid("its templatePatch gives no YAML: \(error.message)")
      }
      guard documents.first.map({ $0.object != nil }) != false else {
        throw .invalid("its templatePatch gives no map")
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

  private mutating func checkFields() {
    for application in applications.map(\.value) {
      for label in application[path: "metadata", "labels"]?.object?.members ?? []
      where label.value.string.map(NameRules.errorMessages(labelValue:))?.isEmpty != true {
        let message: ByteString = "it generates the invalid label value \(label.value.jsonText)"
        errors.append(("spec.template.metadata.labels[\(label.name)]", message))
      }
      // Argo CD leaves a parameter that it does not know in the text.
      for source in ArgoApplication(application)?.sources ?? [] {
        guard let path = source.path, path.contains("{{") || path.contains("<no value>") else {
          continue
        }
        let message: ByteString = "it generates the path \(path), which has an unknown parameter"
        errors.append(("spec.template.\(source.field).path", message))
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
