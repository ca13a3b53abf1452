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
