extension Duration {
  var milliseconds: Int64 { nanoseconds / 1_000_000 }

  /// The duration in nanoseconds, saturating on overflow.
  var nanoseconds: Int64 {
    let (seconds, attoseconds) = components
    let (product, overflow) = seconds.multipliedReportingOverflow(by: 1_000_000_000)
    return overflow
      ? .max : product.addingReportingOverflow(attoseconds / 1_000_000_000).partialValue
  }
}
