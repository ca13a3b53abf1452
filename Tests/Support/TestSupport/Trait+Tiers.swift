public import Testing

extension Tag {
  @Tag static var release: Self
}

extension Trait where Self == Tag.List {
  /// Moves a test from `make test` to `make test-release`, because it needs the optimised programs,
  /// a heavy tool or much time.
  public static var release: Self { .tags(Tag.release) }
}

extension Trait where Self == ConditionTrait {
  /// Runs a test only in `make test-long`, because it repeats other tests at a larger scale or in
  /// another setting.
  public static var long: Self {
    .enabled(if: TestSettings.isLong, Comment(rawValue: TestSettings.longReason))
  }
}
