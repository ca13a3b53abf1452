import Foundation
import KeelsonKubernetesRecordings

import KeelsonAPIMachinery
import KeelsonDocuments
import KeelsonPrimitives

/// What an exchange reveals about the recorded server's store.
extension RecordedExchange {
  /// A parameter of the query, decoded; nil if there is none.
  func parameter(_ name: String) -> String? {
    for pair in queryText.split(separator: "&") {
      let parts = pair.split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.first == name else { continue }
      let text = (parts.count > 1 ? parts[1] : "").replacingOccurrences(of: "+", with: " ")
      return text.removingPercentEncoding ?? text
    }
    return nil
  }

  var isWatch: Bool { line["events"] != nil || parameter("watch") != nil }

  /// Whether the request may have changed the store.
  var mayWrite: Bool {
    ["POST", "PUT", "PATCH", "DELETE"].contains(method) && status < 300
      && parameter("dryRun") == nil && !path.hasPrefix("/apis/authentication.k8s.io/")
      && !path.hasPrefix("/apis/authorization.k8s.io/") && !path.hasSuffix("/token")
  }

  /// The objects in the response that are stored exactly as shown.
  var storedObjects: [Value] {
    if method == "DELETE" || parameter("dryRun") != nil { return [] }
    let removed = Set(removedObjects)
    return objects.filter { !removed.contains($0) }
  }

  /// The objects that a watch reported as deleted.
  var removedObjects: [Value] {
    (line["events"]?.elements ?? []).filter { $0["type"]?.text == "DELETED" }.compactMap {
      $0["object"]?.value
    }
  }

  /// Whether the request deleted the named object immediately.
  var removesObject: Bool {
    method == "DELETE" && mayWrite && response?[path: "metadata", "deletionTimestamp"] == nil
  }

  /// The address that the recorded server advertises.
  var serverAddress: String? {
    body?["serverAddressByClientCIDRs"]?.elements?.first?["serverAddress"]?.text.map(String.init)
  }

  /// Whether the requested revision had been compacted.
  var findsHistoryGone: Bool {
    status == 410 || line["events"]?.elements?.first?["object"]?["code"]?.value == 410
  }

  /// The revision that an error names as the current or the oldest available one.
  var currentRevision: Int64? {
    let event = line["events"]?.elements?.first?["object"]
    let message = (body ?? event)?["message"]?.text ?? ""
    guard message.lowercased().contains("resource version") else { return nil }
    return message.split { !$0.isASCIIDigit }.compactMap { Int64($0) }.last
  }

  /// Returns the store's revisions from the start of a watch to its last event.
  func watchedRevisions(after revision: Int64) -> ClosedRange<Int64> {
    let events = (line["events"]?.elements ?? []).compactMap { $0["object"]?.value }
    let last = max(revision, events.compactMap(\.revision).max() ?? currentRevision ?? 0)
    let first = events.first {
      $0[path: "metadata", "annotations", "k8s.io/initial-events-end"] != nil
    }
    guard let first, method == "GET" else { return last...last }
    return max(revision, first.revision ?? 0)...last
  }

  /// The UIDs of all objects that the response shows, in whole or in part.
  var mentionedObjects: Set<String> {
    var found: Set<String> = []
    func look(_ value: Value) {
      switch value {
      case .object(let object):
        if let uid = object["metadata"]?["uid"]?.string { found.insert(String(uid)) }
        for member in object.members { look(member.value) }
      case .array(let elements): for element in elements { look(element) }
      default: break
      }
    }
    if let response { look(response) }
    for event in line["events"]?.elements ?? [] { look(event.value) }
    return found
  }

  /// Returns whether the path names this object itself.
  func names(_ object: Value, _ kinds: ResourceTable) -> Bool {
    guard let path = RecordedPath(String(path)), path.name != nil,
      let resident = ReplayPlan.Resident(object, kinds)
    else { return false }
    return path.leads(to: resident)
  }

  /// Returns whether the response would have differed if the object had existed.
  func lacks(_ object: ReplayPlan.Resident) -> Bool {
    guard let place = RecordedPath(String(path)), place.leads(to: object) else { return false }
    if status == 404 { return place.name == object.name && place.part == nil }
    if method == "POST", status == 201, place.name == nil {
      return (response?.string("metadata", "name")).map(String.init) == object.name
    }
    if parameter("sendInitialEvents") == "true" {
      return parameter("fieldSelector") == "metadata.name=" + object.name
    }
    guard method == "GET", status == 200, place.name == nil, !isWatch, let response,
      response["metadata"]?["continue"] == nil, parameter("continue") == nil,
      parameter("fieldSelector") == nil
    else { return false }
    guard let selector = parameter("labelSelector") else { return true }
    let parts = selector.split(separator: "=").map(String.init)
    return parts.count == 2
      && (object.labels?[ByteString(parts[0])]?.string).map(String.init) == parts[1]
  }
}

extension Value {
  /// The revision of an object or a list.
  var revision: Int64? { self[path: "metadata", "resourceVersion"]?.string.flatMap { Int64($0) } }
}
