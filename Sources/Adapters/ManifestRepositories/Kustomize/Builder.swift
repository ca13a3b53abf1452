internal import KeelsonDocuments
internal import KeelsonManifests
package import KeelsonPrimitives

/// All that one run of kustomize reads. It has no link to the checkout.
package struct BuildInput: Hashable, Sendable {
  /// The contents by `FOLDER/NAME`. Each folder has a `kustomization.yaml`.
  package internal(set) var files: [String: Bytes] = [:]
  /// The folder to build.
  package internal(set) var root = ""
}

package enum BuildFailure: Error, Sendable {
  /// kustomize has refused the input. The paths in its message are those of the input.
  case refused(String)
  /// kustomize could not be run, so nothing is known about the input.
  case unavailable(String)
}

/// What runs kustomize.
package protocol Builder: Sendable {
  /// Returns the YAML stream of each input. The builds are independent of each other.
  func build(_ inputs: [BuildInput]) -> [Result<Bytes, BuildFailure>]
}

/// The builds of one command. Equal inputs are built once, whichever clusters need them.
package final class Builds {
  private let builder: any Builder
  private var outputs: [BuildInput: Result<[Value], BuildFailure>] = [:]

  package init(by builder: any Builder = KustomizeProgram()) { self.builder = builder }

  /// Builds the inputs together, so that the builder can use several processors.
  func prefetch(_ inputs: [BuildInput]) {
    var seen: Set<BuildInput> = []
    let new = inputs.filter { outputs[$0] == nil && seen.insert($0).inserted }
    if new.isEmpty { return }
    for (input, output) in zip(new, builder.build(new)) {
      outputs[input] = output.flatMap(Self.objects)
    }
  }

  /// Returns the objects in kustomize's order.
  func objects(of input: BuildInput) -> Result<[Value], BuildFailure> {
    prefetch([input])
    return outputs[input] ?? .failure(.unavailable("the builder has returned no result"))
  }

  private static func objects(in output: Bytes) -> Result<[Value], BuildFailure> {
    var objects: [Value] = []
    let error = LoadedFile(name: "", bytes: output).forEachObject { objects.append($0.value) }
    return error.map { .failure(.refused("in its output, \($0.message)")) } ?? .success(objects)
  }
}
