internal import ArgumentParser

// Options in the style of etcdctl and kubectl: the next argument is the option's value, even if it
// starts with a dash.

extension Option where Value: ExpressibleByArgument {
  init(
    wrappedValue: Value, name: NameSpecification = .long, valueName: String, help: String,
    completion: CompletionKind? = nil
  ) {
    self.init(
      wrappedValue: wrappedValue, name: name, parsing: .unconditional,
      help: ArgumentHelp(help, valueName: valueName), completion: completion)
  }
}

extension Option {
  /// An option without a default.
  init<Content: ExpressibleByArgument>(
    name: NameSpecification = .long, valueName: String, help: String,
    completion: CompletionKind? = nil
  ) where Value == Content? {
    self.init(
      name: name, parsing: .unconditional, help: ArgumentHelp(help, valueName: valueName),
      completion: completion)
  }

  /// A duration without a default, for which a plain number has a unit.
  init(unit: FlagUnit, help: String) where Value == Int? {
    self.init(
      parsing: .unconditional, help: ArgumentHelp(help, valueName: unit.rawValue),
      transform: { (text: String) throws -> Int in try unit.parsed(text) })
  }

  /// An option that can be repeated.
  init<Element: ExpressibleByArgument>(
    wrappedValue: [Element], name: NameSpecification = .long, valueName: String, help: String,
    completion: CompletionKind? = nil
  ) where Value == [Element] {
    self.init(
      wrappedValue: wrappedValue, name: name, parsing: .unconditionalSingleValue,
      help: ArgumentHelp(help, valueName: valueName), completion: completion)
  }
}

extension Option where Value: FixedWidthInteger & Sendable {
  /// A duration for which a plain number has a unit.
  init(wrappedValue: Value, unit: FlagUnit, help: String) {
    self.init(
      wrappedValue: wrappedValue, parsing: .unconditional,
      help: ArgumentHelp("\(help) (default: \(wrappedValue))", valueName: unit.rawValue),
      transform: { Value(try unit.parsed($0)) })
  }
}

extension FlagUnit {
  fileprivate func parsed(_ text: String) throws -> Int {
    guard let count = count(parsing: text) else { throw ValidationError(expectation) }
    return Int(count)
  }
}
