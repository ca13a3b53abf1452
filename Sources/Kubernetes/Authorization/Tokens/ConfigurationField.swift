internal import CEL
internal import Documents
internal import Primitives

/// A field of an AuthenticationConfiguration. It is read strictly, because a misspelt or mistyped
/// rule would otherwise let everyone in.
struct ConfigurationField {
  typealias Failure = AuthenticationConfiguration.Failure

  let value: Value?
  var path = ""

  var isSet: Bool { value?.isNull == false }

  subscript(name: ByteString) -> Self {
    Self(value: value?[name], path: path.isEmpty ? name : "\(path).\(name)")
  }

  func failure(_ reason: ByteString) -> Failure {
    Failure(description: "\(path.isEmpty ? "the file" : path) \(reason)")
  }

  /// Throws unless the field is absent, or an object without other fields than these.
  func allow(_ names: ByteString...) throws(Failure) {
    guard isSet else { return }
    guard let object = value?.object else { throw failure("must be an object") }
    for member in object.members where !names.contains(member.name) {
      throw self[member.name].failure("is not a supported field")
    }
  }

  func string() throws(Failure) -> ByteString {
    guard isSet else { return "" }
    guard let text = value?.string else { throw failure("must be a string") }
    return text
  }

  func required() throws(Failure) -> ByteString {
    let text = try string()
    if text.isEmpty { throw failure("is required") }
    return text
  }

  func elements() throws(Failure) -> [Self] {
    guard isSet else { return [] }
    guard let elements = value?.elements else { throw failure("must be a list") }
    return elements.enumerated().map { Self(value: $1, path: "\(path)[\($0)]") }
  }

  func url() throws(Failure) -> ByteString {
    let url = try required()
    guard OpenIDRules.isIssuerURL(url) else {
      throw failure("must be an https URL without user, query or fragment")
    }
    return url
  }

  func expression(over variable: ExpressionVariable = ClaimExpression.claims) throws(Failure)
    -> ClaimExpression
  {
    let source = try required()
    do throws(ExpressionIssues) {
      return ClaimExpression(code: try Expression(source, variables: [variable]), field: path)
    } catch { throw failure("does not compile: \(error.text)") }
  }

  /// Reads a validation rule with its message.
  func rule(over variable: ExpressionVariable) throws(Failure) -> ClaimExpression {
    var rule = try self["expression"].expression(over: variable)
    guard rule.code.type == .bool else { throw self["expression"].failure("must evaluate to bool") }
    rule.message = try self["message"].string()
    return rule
  }
}
