internal import KeelsonPrimitives

/// A syntax tree with the types that the type checker inferred, for static analysis.
struct TypedSyntax {
  let root: Syntax
  private let compiler: Compiler

  init(_ source: ByteString, variables: [ExpressionVariable], allowsPatchTypes: Bool = false)
    throws(ExpressionIssues)
  {
    do throws(SyntaxError) {
      root = try Parser.parse(source)
    } catch {
      throw ExpressionIssues([error], in: source)
    }
    var compiler = Compiler(
      variables: variables, requiresHomogeneousLiterals: true, allowsPatchTypes: allowsPatchTypes)
    compiler.inferredTypes = [:]
    compiler.defersPatternErrors = true
    _ = compiler.part(root)
    guard compiler.issues.isEmpty else { throw ExpressionIssues(compiler.issues, in: source) }
    self.compiler = compiler
  }

  /// Why a literal pattern of `find` or `findAll` is invalid.
  var patternError: ByteString? { compiler.patternError }

  func type(of syntax: Syntax) -> ExpressionType {
    compiler.solver.resolved(
      compiler.inferredTypes?[ObjectIdentifier(syntax)] ?? .dyn, isFinal: true)
  }

  /// Whether a node is only the first part of a qualified name, as `sets` is in `sets.contains(a, b)`.
  func isQualifier(_ syntax: Syntax) -> Bool {
    compiler.inferredTypes?[ObjectIdentifier(syntax)] == nil
  }

  /// Returns the name of a called function as in `Function.name`, and the receiver if it is a method.
  func function(_ name: ByteString, on target: Syntax?) -> (name: ByteString, receiver: Syntax?) {
    guard let target else { return (name, nil) }
    return isQualifier(target)
      ? ("\(Parser.qualifiedName(target) ?? "").\(name)", nil) : (".\(name)", target)
  }

  func uses(_ variable: ByteString) -> Bool {
    compiler.used.contains { compiler.variables[$0].name == variable }
  }
}
