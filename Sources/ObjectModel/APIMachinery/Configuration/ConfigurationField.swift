package import KeelsonCEL
internal import KeelsonDocuments
package import KeelsonPrimitives

/// A field of one of kube-apiserver's configuration files. It is read strictly, because a misspelt or
/// mistyped rule would otherwise let everyone in.
package struct ConfigurationField {
  package struct Failure: Error, ByteStringConvertible {
    package let description: ByteString

    package init(description: ByteString) { self.description = description }
  }

  let value: Value?
  package var path = ""

  package var isSet: Bool { value?.isNull == false }

  package subscript(name: ByteString) -> Self {
    Self(value: value?[name], path: path.isEmpty ? name : "\(path).\(name)")
  }

  package func failure(_ reason: ByteString) -> Failure {
    Failure(description: "\(path.isEmpty ? "the file" : path) \(reason)")
  }

  /// Throws unless the field is absent, or an object without other fields than these.
  package func allow(_ names: ByteString...) throws(Failure) {
    guard isSet else { return }
    guard let object = value?.object else { throw failure("must be an object") }
    for member in object.members where !names.contains(member.name) {
      throw self[member.name].failure("is not a supported field")
    }
  }

  package func string() throws(Failure) -> ByteString {
    guard isSet else { return "" }
    guard let text = value?.string else { throw failure("must be a string") }
    return text
  }

  package func required() throws(Failure) -> ByteString {
    let text = try string()
    if text.isEmpty { throw failure("is required") }
    return text
  }

  package func elements() throws(Failure) -> [Self] {
    guard isSet else { return [] }
    guard let elements = value?.elements else { throw failure("must be a list") }
    return elements.enumerated().map { Self(value: $1, path: "\(path)[\($0)]") }
  }

  package func boolean(or standard: Bool) throws(Failure) -> Bool {
    guard isSet else { return standard }
    guard let flag = value?.boolValue else { throw failure("must be true or false") }
    return flag
  }

  /// Returns a 32-bit integer. An absent one is 0.
  package func integer(from minimum: Int64) throws(Failure) -> Int64 {
    guard let number = isSet ? value?.integerValue : 0, number >= minimum, number <= Int32.max
    else { throw failure("must be an integer from \(minimum) to \(Int32.max)") }
    return number
  }

  /// Returns the string, which must be one of these.
  package func choice(_ choices: ByteString...) throws(Failure) -> ByteString {
    let text = try required()
    guard choices.contains(text) else {
      throw failure("is \(text); supported: \(choices.joined(separator: ", "))")
    }
    return text
  }

  package func code(over variable: ExpressionVariable) throws(Failure) -> Expression {
    let source = try required()
    do throws(ExpressionIssues) { return try Expression(source, variables: [variable]) } catch {
      throw failure("does not compile: \(error.text)")
    }
  }

  package func condition(over variable: ExpressionVariable) throws(Failure) -> Expression {
    let code = try code(over: variable)
    guard code.type == .bool else { throw failure("must evaluate to bool") }
    return code
  }

  package func requireKind(_ kind: ByteString, group: ByteString = "apiserver.config.k8s.io")
    throws(Failure)
  {
    let versions = ["v1", "v1beta1", "v1alpha1"].map { group + "/" + $0 }
    guard try self["kind"].string() == kind, versions.contains(try self["apiVersion"].string())
    else { throw failure("is no \(kind) of \(versions[0])") }
  }
}

extension ConfigurationField {
  /// Parses a YAML or JSON file.
  package init(document text: Bytes) throws(Failure) {
    var reader = DocumentReader(text)
    do { value = try reader.next()?.value } catch {
      throw Failure(description: "\(error.position): \(error.message)")
    }
  }

  /// Parses one JSON object, without anything after it.
  package init(jsonObject text: Bytes) throws(Failure) {
    guard let parsed = try? Value(json: text), parsed.object != nil else {
      throw Failure(description: "one whole JSON object is expected")
    }
    value = parsed
  }
}
