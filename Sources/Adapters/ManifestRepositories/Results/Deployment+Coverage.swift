internal import KeelsonDocuments
internal import KeelsonManifestFolders
internal import KeelsonManifests
internal import KeelsonPrimitives

extension Deployment {
  /// The objects of all clusters, and the loose ones.
  var objects: [RenderedObject] {
    clusters.flatMap(\.objects)
      + unapplied.loose.compactMap { if case .object(let object) = $0 { object } else { nil } }
  }

  /// Returns a note for the input that was neither checked nor skipped, whatever has dropped it.
  /// - Parameter checked: the objects that concern the input.
  /// - Parameter notes: likewise.
  func unreadInput(
    besides checked: [RenderedObject], _ notes: [Note], _ options: Repository.Options
  )
    -> [Note]
  {
    var accounted = Set(notes.filter(\.leavesGap).flatMap { $0.files + [$0.file] })
    for case .file(let path) in unapplied.loose {
      accounted.insert(path)
    }
    // The causes of an object have its patches, and all files of its build if its origin is lost.
    for object in checked {
      accounted.formUnion(object.causes)
    }

    return unreadFolders(besides: accounted, options)
      + (options.isLimitedToApplied ? [] : droppedFiles(besides: accounted))
  }

  private func unreadFolders(besides accounted: Set<String>, _ options: Repository.Options)
    -> [Note]
  {
    let built = Set(
      input.files.compactMap(survey.index.kustomization(at:)).flatMap {
        survey.index.parts(of: $0).all
      })
    let folders = UnreadFolder.all(
      below: input.folders.map(\.name), isRecursive: options.search.isRecursive,
      excluding: options.search.excluded, in: survey.tree
    ) { survey.names.has($0) || accounted.contains($0) || built.contains($0) }

    let named = Set(input.folders.map(\.path))
    return folders.compactMap { folder in
      let file = survey.tree.place(of: folder.example ?? folder.name)
      return file.map { Note(Omission(.subfolder, ByteString(folder.name)), in: $0, causes: named) }
    }
  }

  private func droppedFiles(besides accounted: Set<String>) -> [Note] {
    input.files.compactMap { path in
      guard !accounted.contains(path), survey.index.kustomization(at: path) == nil,
        survey.roles.omission(of: path) == nil, !survey.tree.documents(in: path).isEmpty
      else { return nil }
      return Note(
        .warning, in: path, "none of its objects was checked, because no build outputs them")
    }
  }
}
