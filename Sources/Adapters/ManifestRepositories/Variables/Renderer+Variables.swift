internal import KeelsonDocuments
internal import KeelsonPrimitives

extension Renderer {
  /// The variables of objects whose Flux Kustomization is not known.
  var looseVariables: Variables {
    var variables = Variables(others: survey.usesPostBuild ? .uncertain : .literal)
    variables.supply(options.variables)
    return variables
  }

  /// Returns the objects with the values of their variables. One in which that fails is dropped.
  /// - Parameter rules: what reports the undefined variables.
  func substituted(_ rendering: Rendering, _ variables: Variables, checking rules: SyncRules? = nil)
    -> Rendering
  {
    var result = rendering
    result.objects = []

    for var object in rendering.objects {
      object.causes.formUnion(variables.causes)
      var undefined: [ByteString] = []
      do {
        object.value = try variables.substituted(in: object.value, markers) {
          if !undefined.contains($0) { undefined.append($0) }
        }
      } catch {
        let message: ByteString = "its variables cannot be substituted: \(error.message)"
        result.trail.notes.append(Note(.failure, about: object, message))
        continue
      }
      result.trail.notes += rules?.check(undefined: undefined, in: object, variables, markers) ?? []
      result.trail.undefinedVariables.formUnion(rules == nil ? [] : undefined)
      result.objects.append(object)
    }
    return result
  }

  /// Returns the objects of a top file that no Flux Kustomization is known to apply.
  func looseRendering(ofTop file: String) -> Rendering {
    substituted(rendering(ofTop: file), looseVariables)
  }
}
