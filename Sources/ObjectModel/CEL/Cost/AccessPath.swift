internal import KeelsonPrimitives

/// The steps by which an expression reaches a value, starting with a variable's name.
///
/// In kube-apiserver, paths are Go slices, so two extensions of one path share their last step if the slice has spare
/// capacity. In `r.a.all(x, r.b == x)`, the loop can thus get the size of `r.b`. CRDs pass or fail by that estimate, so
/// this type has the same behaviour.
struct AccessPath {
  private final class Buffer {
    var steps: [ByteString]
    init(_ steps: [ByteString]) { self.steps = steps }
  }

  private var buffer = Buffer([])
  private var count = 0

  init() {}

  init(_ name: ByteString) {
    buffer = Buffer([name])
    count = 1
  }

  var steps: ArraySlice<ByteString> { buffer.steps.prefix(count) }

  func appending(_ step: ByteString) -> AccessPath {
    var path = self
    if count == buffer.steps.count {
      path.buffer = Buffer(buffer.steps + Array(repeating: "", count: max(1, count)))
    }
    path.buffer.steps[count] = step
    path.count += 1
    return path
  }
}
