internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives
internal import KeelsonRequests

extension AuditRecord {
  /// Appends the audit `Event` for a stage as one JSON line, with the fields in kube-apiserver's order.
  /// - Parameter time: when the stage was reached, in microseconds since 1970.
  public func append(_ stage: AuditStage, at time: Int64, to lines: inout Bytes) {
    var line = TextBuffer(capacity: 1_024 + (body?.count ?? 0) + (response?.count ?? 0))
    line.append(#"{"kind":"Event","apiVersion":"audit.k8s.io/v1","#)
    line.appendMember("level", level.rawValue)
    line.appendMember("auditID", id)
    line.appendMember("stage", stage.rawValue)
    line.appendMember("requestURI", target)
    line.appendMember("verb", request.verb)
    line.append(#""user":"#)
    Self.append(sender, to: &line)
    if let impersonated {
      line.append(#","impersonatedUser":"#)
      Self.append(impersonated, to: &line)
    }
    if let impersonationConstraint {
      line.append(#","authenticationMetadata":{"impersonationConstraint":"#)
      line.appendText(impersonationConstraint)
      line.append("}")
    }
    line.append(",")
    line.appendMember("sourceIPs", addresses)
    line.appendMember("userAgent", userAgent)
    appendObject(to: &line)
    if stage != .requestReceived {
      appendStatus(to: &line)
      for (name, json) in [("requestObject", body), ("responseObject", response)] {
        guard let json else { continue }
        line.appendText(name)
        line.append(":")
        line.append(json)
        line.append(",")
      }
    }
    line.appendMember("requestReceivedTimestamp", time: received)
    line.appendMember("stageTimestamp", time: time)
    appendAnnotations(stage, to: &line)
    line.endObject()
    line.append("\n")
    line.append(to: &lines)
  }

  private static func append(_ user: UserInfo?, to line: inout TextBuffer) {
    line.append("{")
    if let user {
      line.appendMember("username", user.name)
      line.appendMember("uid", user.uid)
      line.appendMember("groups", user.groups)
      if !user.extra.isEmpty {
        line.append(#""extra":{"#)
        for extra in user.extra { line.appendMember(extra.name, extra.values) }
        line.endObject()
      }
    }
    line.endObject()
  }

  private func appendObject(to line: inout TextBuffer) {
    if request.resource.isEmpty { return }
    line.append(#""objectRef":{"#)
    line.appendMember("resource", request.resource)
    line.appendMember("namespace", object.namespace)
    line.appendMember("name", object.name)
    line.appendMember("uid", object.uid)
    line.appendMember("apiGroup", request.group)
    line.appendMember("apiVersion", request.version)
    line.appendMember("resourceVersion", object.resourceVersion)
    line.appendMember("subresource", request.subresource)
    line.endObject()
    line.append(",")
  }

  private func appendStatus(to line: inout TextBuffer) {
    line.append(#""responseStatus":{"metadata":{},"#)
    if let failure {
      line.appendMember("status", "Failure")
      // Omit the message for sensitive resources, because it can quote their contents.
      if !isSecret { line.appendMember("message", failure.message) }
      line.appendMember("reason", failure.reason)
      if !isSecret, let details = failure.details {
        line.append(#""details":"#)
        line.append(details.value.goJSON)
        line.append(",")
      }
    } else if code == nil {
      line.appendMember("status", "Success")
      line.appendMember("message", "Connection closed early")
    }
    line.append(#""code":"#)
    line.append(number: Int64(code ?? 200))
    line.append("},")
  }

  private func appendAnnotations(_ stage: AuditStage, to line: inout TextBuffer) {
    var all: [(name: ByteString, text: ByteString)] = []
    if isTruncated { all.append(("audit.k8s.io/truncated", "true")) }
    if let decision {
      if let isAllowed = decision.isAllowed {
        all.append(("authorization.k8s.io/decision", isAllowed ? "allow" : "forbid"))
      }
      all.append(("authorization.k8s.io/reason", decision.reason))
    }
    // Log the annotations only at the last stage, because admission may still be adding to them earlier.
    if stage == .responseComplete { all += annotations?.all ?? [] }
    if all.isEmpty { return }
    line.append(#""annotations":{"#)
    for annotation in all {
      line.appendText(annotation.name)
      line.append(":")
      line.appendText(annotation.text)
      line.append(",")
    }
    line.endObject()
  }
}

/// Writes JSON object members, each followed by a comma. Empty strings and lists are omitted.
extension TextBuffer {
  fileprivate mutating func appendMember(_ name: ByteString, _ text: ByteString) {
    if text.isEmpty { return }
    appendText(name)
    append(":")
    appendText(text)
    append(",")
  }

  fileprivate mutating func appendMember(_ name: ByteString, _ texts: [ByteString]) {
    if texts.isEmpty { return }
    appendText(name)
    append(":[")
    for text in texts {
      appendText(text)
      append(",")
    }
    replaceLast(with: UInt8(ascii: "]"))
    append(",")
  }

  /// Appends a timestamp member. `time` is in microseconds since 1970.
  fileprivate mutating func appendMember(_ name: ByteString, time: Int64) {
    appendText(name)
    append(":")
    let isTime = appendTime(
      seconds: time / 1_000_000, nanoseconds: UInt64(max(0, time % 1_000_000)) * 1_000,
      isMicro: true)
    if !isTime { append("null") }
    append(",")
  }

  fileprivate mutating func endObject() {
    if last == UInt8(ascii: ",") {
      replaceLast(with: UInt8(ascii: "}"))
    } else {
      append("}")
    }
  }
}
