internal import KeelsonDependencies
package import KeelsonDocuments
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The writes of one command, and what controllers did in consequence (ADR 58).
package struct Operation: Sendable {
  /// The number of objects that a summary names.
  private static let namedObjectsMax = 3

  /// The command's own writes, oldest first. It is never empty.
  package internal(set) var changes: [StoreChange]
  package internal(set) var consequences: [StoreChange] = []
  let scope: OperationScope

  package var first: StoreChange { changes[0] }
  package var last: StoreChange { changes[changes.count - 1] }

  package var revisions: ClosedRange<Revision> {
    first.revision...max(last.revision, last.applied?.lastRevision ?? .zero)
  }

  /// Nil for the work of controllers, which an undo leaves to them.
  package var id: OperationID? {
    if first.isControllerWork || first.traits == nil { return nil }
    return OperationID(revisions, first.origin, in: scope)
  }

  /// The author, with the tool that the objects show if the store has recorded none.
  package var author: ChangeAuthor? {
    guard let recorded = first.author, recorded.tool == nil, !tool.isEmpty else {
      return first.author
    }
    return ChangeAuthor(
      user: recorded.user, manager: recorded.isObserved ? "\(tool), \(recorded.manager)" : tool)
  }

  /// Empty if nothing shows it.
  package var tool: ByteString {
    changes.lazy.compactMap(\.traits?.tool).first { !$0.isEmpty } ?? ""
  }

  /// The namespaces of the objects, in order.
  package var namespaces: [ByteString] { Set(changes.compactMap(\.namespace)).sorted() }

  /// Says what was done, as in "helm uninstall web: 31 objects deleted".
  package var summary: ByteString {
    guard let command else { return Self.describe(objects(among: changes), naming: true) }
    let own = changes.filter { $0.traits?.isHelmRecord != true }
    return "\(command): \(Self.describe(objects(among: own), naming: false))"
  }

  /// The form of `history -o json`, which the console shows too.
  package var value: Value {
    Value.object([
      "changes": .array(changes.map(\.value)), "consequences": .array(consequences.map(\.value)),
      "firstRevision": .integer(revisions.lowerBound.rawValue),
      "lastRevision": .integer(revisions.upperBound.rawValue), "summary": .string(summary),
    ])
    .with("id", id.map { .string(ByteString($0.description)) })
    .with("time", first.time.map { .string(ChangeTime.text($0)) })
    .with("author", author?.value)
    .with("observed", first.author?.isObserved == true ? true : nil)
    .with("tool", tool.isEmpty ? nil : .string(tool))
    .with("byController", first.isControllerWork ? true : nil)
  }

  // MARK: Summaries

  private typealias ChangedObject = (effect: ByteString, title: ByteString)

  /// Names a command of Helm, or the version of an apply set.
  private var command: ByteString? {
    if let applied = first.applied {
      let restored: ByteString = applied.restored > 0 ? ", back to \(applied.restored)" : ""
      return "apply set \(applied.name), version \(applied.number)\(restored)"
    }
    for case let traits? in changes.lazy.map(\.traits) {
      guard let step = traits.helmStep, step != .end, let release = traits.release else { continue }
      return "helm \(step.rawValue) \(release.name)"
    }
    return nil
  }

  /// Returns what has become of each object, in the order of their first writes.
  private func objects(among changes: [StoreChange]) -> [ChangedObject] {
    var objects: [ChangedObject] = []
    var indices: [ByteString: Int] = [:]
    for change in changes {
      guard let index = indices[change.place] else {
        indices[change.place] = objects.count
        objects.append((change.effect, change.title))
        continue
      }
      if change.effect != "modified" {
        objects[index].effect = change.effect
      }
    }
    return objects
  }

  /// - Parameter naming: whether nothing else tells the reader which objects are meant.
  private static func describe(_ objects: [ChangedObject], naming: Bool) -> ByteString {
    guard let example = objects.first else { return "no object changed" }
    var effects: [ByteString] = []
    for object in objects where !effects.contains(object.effect) {
      effects.append(object.effect)
    }
    let titles = Dictionary(grouping: objects, by: \.effect).mapValues { $0.map(\.title) }

    if naming, objects.count <= namedObjectsMax {
      let parts = effects.map { effect -> ByteString in
        "\(effect) \(titles[effect, default: []].joined(separator: ", "))"
      }
      return parts.joined(separator: "; ")
    }

    let parts = effects.enumerated().map { index, effect -> ByteString in
      let count = titles[effect, default: []].count
      let noun: ByteString = index > 0 ? "" : count == 1 ? " object" : " objects"
      return "\(count)\(noun) \(effect)"
    }
    return parts.joined(separator: ", ") + (naming ? ", such as \(example.title)" : "")
  }
}
