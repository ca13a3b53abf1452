import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization
import Testing

extension Trait where Self == ConditionTrait {
  /// For a test whose subject is what the real kustomize does.
  static var kustomize: Self {
    .enabled(if: Programs.hasPeers, Comment(rawValue: Programs.peersReason))
  }
}

/// Records each build, and runs it with the real kustomize or with a stand-in.
final class TestBuilder: Builder {
  enum Engine {
    /// It knows only `resources` and `namespace`, which is all that most tests need.
    case standIn
    case kustomize
    case missing
  }

  let inputs = Mutex<[BuildInput]>([])
  private let engine: Engine

  init(_ engine: Engine) { self.engine = engine }

  func build(_ batch: [BuildInput]) -> [Result<Bytes, BuildFailure>] {
    inputs.withLock { $0 += batch }
    switch engine {
    case .missing: return KustomizeProgram(path: "").build(batch)
    case .kustomize:
      let folder = (try? Programs.peer("bin/kubectl"))?.dropLast("/kubectl".count)
      return KustomizeProgram(path: String(folder ?? "")).build(batch)
    case .standIn:
      return batch.map { input in
        let objects = Self.objects(in: input.root, of: input)
        return .success(Bytes(objects.map { "---\n\($0.yaml)" }.joined().utf8))
      }
    }
  }

  private static func objects(in folder: String, of input: BuildInput) -> [Value] {
    func documents(_ path: String) -> [Value] {
      var documents: [Value] = []
      LoadedFile(name: "", bytes: input.files[path] ?? []).forEachObject {
        documents.append($0.value)
      }
      return documents
    }
    let settings = documents(folder + "/kustomization.yaml").first ?? .null
    let known: Set<ByteString> = ["apiVersion", "kind", "resources", "namespace", "buildMetadata"]
    let others = (settings.object?.members ?? []).map(\.name).filter { !known.contains($0) }
    #expect(others.isEmpty, "this test needs the real kustomize")

    let found = settings.list("resources").compactMap(\.string).flatMap { entry -> [Value] in
      if entry.hasPrefix("../") { return objects(in: String(entry.dropFirst(3)), of: input) }
      let origin = Value.string("path: \(folder)/\(entry)")
      return documents("\(folder)/\(entry)").map {
        $0.with(path: ["metadata", "annotations", "config.kubernetes.io/origin"], origin)
      }
    }
    guard let namespace = settings["namespace"] else { return found }
    return found.map { object in
      let kind = object.string("kind")
      let type = ResourceTable.kubernetes.type(apiVersion: object.string("apiVersion"), kind: kind)
      if kind == "Namespace" { return object.with(path: ["metadata", "name"], namespace) }
      return type?.isNamespaced == false
        ? object : object.with(path: ["metadata", "namespace"], namespace)
    }
  }
}
