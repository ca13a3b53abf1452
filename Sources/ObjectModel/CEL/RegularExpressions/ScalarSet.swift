internal import KeelsonPrimitives

/// A character class, such as `[a-z\d]` or `\p{L}`.
struct ScalarSet: Sendable {
  private var ranges: [ClosedRange<UInt32>] = []
  private var categories = Category.none
  private var isNegated = false
  /// A bitmap of the ASCII members, which `finish` computes.
  private var ascii: (UInt64, UInt64) = (0, 0)

  mutating func insert(_ range: ClosedRange<UInt32>) { ranges.append(range) }

  mutating func insert(_ name: ScalarClass, isExcluded: Bool = false) {
    if !isExcluded {
      ranges += name.ranges
      return
    }
    var next: UInt32 = 0
    for range in name.ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if range.lowerBound > next { ranges.append(next...(range.lowerBound - 1)) }
      next = range.upperBound + 1
    }
    ranges.append(next...0x10ffff)
  }

  mutating func insert(_ category: Category, isExcluded: Bool) {
    categories.formUnion(isExcluded ? category.inverted : category)
  }

  /// Adds the other case of each letter.
  mutating func ignoreCase() {
    let (upper, lower) = (UInt32(0x41)...0x5a, UInt32(0x61)...0x7a)
    mergeOverlapping()
    for range in ranges {
      if range.overlaps(upper) {
        let part = range.clamped(to: upper)
        ranges.append((part.lowerBound + 32)...(part.upperBound + 32))
      }
      if range.overlaps(lower) {
        let part = range.clamped(to: lower)
        ranges.append((part.lowerBound - 32)...(part.upperBound - 32))
      }
      // Skip large non-ASCII ranges: they usually cover whole scripts, with both cases.
      guard range.lowerBound > 0x7f, range.count <= 256 else { continue }
      for scalar in range.compactMap(Unicode.Scalar.init)
      where scalar.properties.changesWhenCaseMapped {
        for mapping in [
          scalar.properties.lowercaseMapping, scalar.properties.uppercaseMapping,
        ] {
          let scalars = mapping.unicodeScalars
          if scalars.count == 1, let other = scalars.first, other != scalar {
            ranges.append(other.value...other.value)
          }
        }
      }
    }
  }

  /// Merges overlapping ranges, so that a pattern that repeats a range does not multiply the work.
  private mutating func mergeOverlapping() {
    ranges.sort { $0.lowerBound < $1.lowerBound }
    var merged: [ClosedRange<UInt32>] = []
    for range in ranges {
      if let last = merged.last, range.lowerBound <= last.upperBound {
        merged[merged.count - 1] = last.lowerBound...max(last.upperBound, range.upperBound)
      } else {
        merged.append(range)
      }
    }
    ranges = merged
  }

  /// Sorts and merges the ranges, and builds the ASCII bitmap. It must be called before `contains`.
  mutating func finish(isNegated: Bool = false) {
    self.isNegated = isNegated
    mergeOverlapping()
    for range in ranges where range.lowerBound < 128 {
      for value in range.lowerBound...min(range.upperBound, 127) { insertASCII(value) }
    }
    for value in UInt8(0)..<128 where categories.contains(Unicode.Scalar(value)) {
      insertASCII(UInt32(value))
    }
    if isNegated { ascii = (~ascii.0, ~ascii.1) }
  }

  private mutating func insertASCII(_ value: UInt32) {
    if value < 64 { ascii.0 |= 1 << value } else { ascii.1 |= 1 << (value - 64) }
  }

  func contains(_ scalar: Unicode.Scalar) -> Bool {
    let value = scalar.value
    if value < 64 { return ascii.0 >> value & 1 == 1 }
    if value < 128 { return ascii.1 >> (value - 64) & 1 == 1 }
    return search(scalar)
  }

  private func search(_ scalar: Unicode.Scalar) -> Bool {
    let index = ranges.indices.partitioningIndex { ranges[$0].upperBound >= scalar.value }
    let isFound =
      (index < ranges.count && ranges[index].contains(scalar.value))
      || categories.contains(scalar)
    return isFound != isNegated
  }
}

/// The Perl and POSIX character classes, which contain only ASCII.
enum ScalarClass: ByteString {
  case digit, space, word, alnum, alpha, ascii, blank, cntrl, graph, lower, print, punct, upper
  case xdigit
  /// Perl's `\s`, which lacks the vertical tab of POSIX's `space`.
  case perlSpace

  var ranges: [ClosedRange<UInt32>] {
    switch self {
    case .digit: [0x30...0x39]
    case .space: [0x09...0x0d, 0x20...0x20]
    case .perlSpace: [0x09...0x0a, 0x0c...0x0d, 0x20...0x20]
    case .word: [0x30...0x39, 0x41...0x5a, 0x5f...0x5f, 0x61...0x7a]
    case .alnum: [0x30...0x39, 0x41...0x5a, 0x61...0x7a]
    case .alpha: [0x41...0x5a, 0x61...0x7a]
    case .ascii: [0...0x7f]
    case .blank: [0x09...0x09, 0x20...0x20]
    case .cntrl: [0...0x1f, 0x7f...0x7f]
    case .graph: [0x21...0x7e]
    case .lower: [0x61...0x7a]
    case .print: [0x20...0x7e]
    case .punct: [0x21...0x2f, 0x3a...0x40, 0x5b...0x60, 0x7b...0x7e]
    case .upper: [0x41...0x5a]
    case .xdigit: [0x30...0x39, 0x41...0x46, 0x61...0x66]
    }
  }
}

/// A set of Unicode general categories, such as `L` or `Lu`.
struct Category: Sendable {
  /// One bit for each general category.
  private var bits: UInt32

  static let none = Category(bits: 0)

  private init(bits: UInt32) { self.bits = bits }

  /// Looks up a general category by name; nil for any other name, such as that of a script.
  init?(_ name: ByteString) {
    bits = name == "Any" ? .max : 0
    for (index, known) in Self.names.enumerated() where known == name || known.prefix(1) == name {
      bits |= 1 << UInt32(index)
    }
    if bits == 0 { return nil }
  }

  var inverted: Category { Category(bits: ~bits) }

  mutating func formUnion(_ other: Category) { bits |= other.bits }

  func contains(_ scalar: Unicode.Scalar) -> Bool {
    bits != 0 && bits >> Self.bitIndex(of: scalar.properties.generalCategory) & 1 == 1
  }

  /// The category names, indexed by bit position.
  private static let names = [
    "Lu", "Ll", "Lt", "Lm", "Lo", "Mn", "Mc", "Me", "Nd", "Nl", "No", "Pc", "Pd", "Ps", "Pe", "Pi",
    "Pf", "Po", "Sm", "Sc", "Sk", "So", "Zs", "Zl", "Zp", "Cc", "Cf", "Cs", "Co",
  ]

  private static func bitIndex(of category: Unicode.GeneralCategory) -> UInt32 {
    switch category {
    case .uppercaseLetter: 0
    case .lowercaseLetter: 1
    case .titlecaseLetter: 2
    case .modifierLetter: 3
    case .otherLetter: 4
    case .nonspacingMark: 5
    case .spacingMark: 6
    case .enclosingMark: 7
    case .decimalNumber: 8
    case .letterNumber: 9
    case .otherNumber: 10
    case .connectorPunctuation: 11
    case .dashPunctuation: 12
    case .openPunctuation: 13
    case .closePunctuation: 14
    case .initialPunctuation: 15
    case .finalPunctuation: 16
    case .otherPunctuation: 17
    case .mathSymbol: 18
    case .currencySymbol: 19
    case .modifierSymbol: 20
    case .otherSymbol: 21
    case .spaceSeparator: 22
    case .lineSeparator: 23
    case .paragraphSeparator: 24
    case .control: 25
    case .format: 26
    case .surrogate: 27
    case .privateUse: 28
    case .unassigned: 29
    @unknown default: 29
    }
  }
}
