internal import KeelsonPrimitives

/// Some fields of a protobuf message and of its nested messages, by their numbers.
struct FieldSelection: Sendable {
  /// A bit for the number of each field that is selected as a whole.
  private var whole: UInt64 = 0
  private var nested: [(number: UInt64, selection: FieldSelection)] = []

  /// - Parameter paths: paths of field numbers below 64.
  init(_ paths: [ArraySlice<UInt32>]) {
    for (number, group) in Dictionary(grouping: paths, by: { UInt64($0.first ?? 0) }) {
      guard number < 64 else { fatalError("the field number \(number) cannot be selected") }
      if group.contains(where: { $0.count == 1 }) {
        whole |= 1 << number
      } else {
        nested.append((number, FieldSelection(group.map { $0.dropFirst() })))
      }
    }
  }

  /// Returns the message in `range` with only the selected fields.
  func message(in range: Range<Int>, of bytes: Bytes) throws(TranscodingError) -> Bytes {
    var message = Bytes()
    message.reserveCapacity(min(range.count, 256))

    var position = range.lowerBound
    while position < range.upperBound {
      let start = position
      let (tag, content) = try bytes.span.field(&position, until: range.upperBound)
      if whole >> (tag >> 3) & 1 != 0 {
        message += bytes[start..<position]
      } else if let index = nested.firstIndex(where: { $0.number << 3 | 2 == tag }) {
        let inner = try nested[index].selection.message(in: content, of: bytes)
        message.appendVarint(tag)
        message.appendVarint(UInt64(inner.count))
        message += inner
      }
    }
    return message
  }
}
