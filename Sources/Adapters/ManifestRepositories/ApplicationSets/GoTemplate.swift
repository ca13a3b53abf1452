internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The part of Go's text/template that ApplicationSets commonly use: fields, variables, pipelines,
/// `if`, `with` and `range`. Anything else is `unsupported`, and is never guessed.
struct GoTemplate {
  typealias Problem = ApplicationSet.Problem

  indirect enum Operand {
    case literal(Value)
    /// The base is a variable, where `.` is the current value.
    case variable(ByteString, fields: [ByteString])
    case group(Pipeline, fields: [ByteString])
    case function(ByteString)
  }

  struct Pipeline {
    /// The variables that get the result, or the key and the element of a `range`.
    var variables: [ByteString] = []
    /// Whether the variables are new, as with `:=`.
    var declares = true
    var commands: [[Operand]] = []
  }

  enum Node {
    case text(ByteString)
    case action(Pipeline)
    /// An `if`, a `with` or a `range`.
    case block(ByteString, Pipeline, body: [Node], otherwise: [Node])
  }

  private let nodes: [Node]

  init(_ text: ByteString) throws(Problem) {
    var parser = try GoTemplateParser(text)
    nodes = try parser.template()
  }

  func rendered(with data: Value, failsOnMissingKeys: Bool) throws(Problem) -> ByteString {
    var run = Run(failsOnMissingKeys: failsOnMissingKeys, variables: [("$", data), (".", data)])
    try run.execute(nodes)
    return run.output
  }

  static func checkSize(_ bytes: Int) throws(Problem) {
    if bytes <= RepositoryLimits.templateBytes { return }
    throw .unsupported("a template produces more than \(RepositoryLimits.templateBytes) bytes")
  }

  private struct Run {
    let failsOnMissingKeys: Bool
    /// The variables in scope, the innermost last.
    var variables: [(name: ByteString, value: Value)]
    var output: ByteString = ""
    var stepCount = 0

    mutating func execute(_ nodes: [Node]) throws(Problem) {
      stepCount += nodes.count + 1
      guard stepCount <= RepositoryLimits.templateSteps else {
        throw .unsupported("a template takes more than \(RepositoryLimits.templateSteps) steps")
      }

      for node in nodes {
        switch node {
        case .text(let text): output += text
        case .action(let pipeline):
          let value = try evaluate(pipeline)
          if pipeline.variables.isEmpty { output += try TemplateFunctions.text(of: value) }
          try assign([value], pipeline)
        case .block(let keyword, let pipeline, let body, let otherwise):
          let scope = variables.count
          try executeBlock(keyword, pipeline, body, otherwise)
          variables.removeSubrange(scope...)
        }
        try GoTemplate.checkSize(output.utf8.count)
      }
    }

    private mutating func executeBlock(
      _ keyword: ByteString, _ pipeline: Pipeline, _ body: [Node], _ otherwise: [Node]
    ) throws(Problem) {
      let value = try evaluate(pipeline)
      guard keyword == "range" else {
        try assign([value], pipeline)
        guard TemplateFunctions.isTrue(value) else { return try execute(otherwise) }
        if keyword == "with" { variables.append((".", value)) }
        return try execute(body)
      }

      var entries: [[Value]] = []
      switch value {
      case .array(let elements): entries = elements.enumerated().map { [.integer(Int64($0)), $1] }
      case .object(let object): entries = object.members.map { [.string($0.name), $0.value] }
      case .null: break
      default: throw .unsupported("a template has a range over \(value.kindName)")
      }
      if entries.isEmpty { try execute(otherwise) }

      let scope = variables.count
      for entry in entries {
        try assign(entry, pipeline)
        variables.append((".", entry[1]))
        try execute(body)
        variables.removeSubrange(scope...)
      }
    }

    private mutating func assign(_ values: [Value], _ pipeline: Pipeline) throws(Problem) {
      for (name, value) in zip(pipeline.variables, values.suffix(pipeline.variables.count)) {
        if pipeline.declares {
          variables.append((name, value))
        } else {
          variables[try index(of: name)].value = value
        }
      }
    }

    private func index(of variable: ByteString) throws(Problem) -> Int {
      guard let index = variables.lastIndex(where: { $0.name == variable }) else {
        throw .invalid("a template uses the undefined variable \(variable)")
      }
      return index
    }

    /// The result of each command is the last argument of the next.
    private func evaluate(_ pipeline: Pipeline) throws(Problem) -> Value {
      var result: Value?
      for command in pipeline.commands {
        let operands = Array(command.dropFirst()) + [result.map(Operand.literal)].compactMap(\.self)
        if case .function(let name) = command[0] {
          result = try call(name, operands)
        } else if operands.isEmpty {
          result = try evaluate(command[0])
        } else {
          throw .invalid("a template passes an argument to something that is no function")
        }
      }
      return result ?? .null
    }

    private func call(_ name: ByteString, _ operands: [Operand]) throws(Problem) -> Value {
      // This is how a template without goTemplate names a parameter.
      if operands.isEmpty, variables[0].value[ByteString(name.prefix { $0 != "." })] != nil {
        throw .invalid("a Go template has no function \(name); write .\(name) for the parameter")
      }
      var arguments: [Value] = []
      for operand in operands {
        let value = try evaluate(operand)
        // These two stop early, so that a later operand may rely on an earlier one.
        if name == (TemplateFunctions.isTrue(value) ? "or" : "and") { return value }
        arguments.append(value)
      }
      if name == "eq" || name == "ne" { try Self.checkComparison(of: operands, arguments) }
      if name == "and" || name == "or", let last = arguments.last { return last }

      let result = try TemplateFunctions.call(name, arguments)
      try GoTemplate.checkSize(result.string?.utf8.count ?? 0)
      return result
    }

    /// Go compares only values of one type, and the numbers in parameters are no integers there.
    private static func checkComparison(of operands: [Operand], _ values: [Value]) throws(Problem) {
      let kinds = Set(values.filter { !$0.isNull }.map(\.kindName)).sorted()
      guard kinds.count < 2 else {
        throw .invalid("a template compares \(kinds.joined(separator: " with "))")
      }
      for case (.variable(_, let fields), .integer) in zip(operands, values) where !fields.isEmpty {
        throw .unsupported("a template compares the number .\(fields.joined(separator: "."))")
      }
    }

    private func evaluate(_ operand: Operand) throws(Problem) -> Value {
      switch operand {
      case .literal(let value): value
      case .function(let name): try call(name, [])
      case .variable(let name, let fields):
        try member(at: fields, of: variables[index(of: name)].value)
      case .group(let pipeline, let fields): try member(at: fields, of: evaluate(pipeline))
      }
    }

    private func member(at fields: [ByteString], of base: Value) throws(Problem) -> Value {
      var value = base
      for field in fields {
        guard value.object != nil || value.isNull else {
          throw .invalid("a template reads the field \(field) of \(value.kindName)")
        }
        guard value[field] != nil || !failsOnMissingKeys else {
          throw .invalid(
            "a template uses .\(fields.joined(separator: ".")), but there is no parameter \(field)")
        }
        value = value[field] ?? .null
      }
      return value
    }
  }
}
