internal import KeelsonDocuments
public import KeelsonPrimitives

extension StructuralSchema {
  /// Skips a stored object, and returns true if reading it through this schema would change nothing, so that its bytes
  /// can be served. It may return false for an unusual object that would not change either. It allocates nothing.
  public func skipUnchanged(_ scanner: inout JSONScanner, _ bytes: Bytes) -> Bool {
    skipUnchanged(&scanner, bytes, .pruned)
  }

  /// Whether defaulting can change the metadata of an object of this schema.
  public var defaultsMetadata: Bool { property("metadata")?.hasDefaults == true }

  private func skipUnchanged(
    _ scanner: inout JSONScanner, _ bytes: Bytes, _ parent: UnknownFields
  ) -> Bool {
    let own = unknownFields(below: parent)
    switch scanner.next() {
    case UInt8(ascii: "{"):
      var defaults = 0
      let isUnchanged = scanner.skipMembers { scanner, name in
        skipUnchanged(member: name, &scanner, bytes, own, &defaults)
      }
      return isUnchanged && defaults == defaultCount
    case UInt8(ascii: "["):
      let items = items ?? Self.unspecified
      return scanner.skipElements { items.skipUnchanged(&$0, bytes, own) }
    case UInt8(ascii: "n"): return isNullable && scanner.skipValue()
    default: return scanner.skipValue()
    }
  }

  /// Skips a member's value. `defaults` counts the members whose properties have a default.
  private func skipUnchanged(
    member name: Range<Int>, _ scanner: inout JSONScanner, _ bytes: Bytes, _ own: UnknownFields,
    _ defaults: inout Int
  ) -> Bool {
    let declared = property(
      StringKey(bytes.span, in: name), hasName: { $0.equals(bytes.span, in: name) },
      precedes: { $0.utf8.lexicographicallyPrecedes(bytes[name]) })
    if declared?.defaultValue != nil { defaults += 1 }
    if isResource {
      if "apiVersion".equals(bytes.span, in: name) || "kind".equals(bytes.span, in: name) {
        return Self.skipText(&scanner)
      }
      if "metadata".equals(bytes.span, in: name) {
        return declared?.hasDefaults != true
          && (isEmbeddedResource
            ? Self.skipPlainMetadata(&scanner, bytes) : Self.skipUsualMetadata(&scanner, bytes))
      }
    }
    // A name with an escape sequence may be that of a property, or one of the three above.
    let hasKnownNames = isResource || !properties.isEmpty
    if declared == nil, hasKnownNames, bytes[name].contains(UInt8(ascii: "\\")) {
      return false
    }
    guard let schema = declared ?? additionalProperties else {
      return own != .pruned && scanner.skipValue()
    }
    return schema.skipUnchanged(&scanner, bytes, own == .preservedBelow ? own : .pruned)
  }

  /// Skips the metadata of an embedded resource if it has only names, labels and annotations, as most templates do.
  private static func skipPlainMetadata(_ scanner: inout JSONScanner, _ bytes: Bytes) -> Bool {
    scanner.skipMembers { scanner, name in
      let start = scanner.offset
      let isPlain =
        if "labels".equals(bytes.span, in: name) || "annotations".equals(bytes.span, in: name) {
          scanner.skipMembers { scanner, _ in skipText(&scanner) }
        } else {
          ("name".equals(bytes.span, in: name) || "namespace".equals(bytes.span, in: name))
            && skipText(&scanner)
        }
      // An empty string or map would be omitted.
      return isPlain && scanner.offset - start > 2
    }
  }

  /// Skips the metadata of a whole object if its fields have the names and types that servers write.
  private static func skipUsualMetadata(_ scanner: inout JSONScanner, _ bytes: Bytes) -> Bool {
    scanner.skipMembers { scanner, name in
      func named(_ wanted: ByteString) -> Bool { wanted.equals(bytes.span, in: name) }

      switch scanner.next() {
      case UInt8(ascii: "\""):
        let isText =
          named("name") || named("namespace") || named("uid") || named("creationTimestamp")
          || named("generateName") || named("deletionTimestamp") || named("resourceVersion")
          || named("selfLink")
        return isText && scanner.skipValue()
      case UInt8(ascii: "{"):
        return (named("labels") || named("annotations"))
          && scanner.skipMembers { scanner, _ in skipText(&scanner) }
      case UInt8(ascii: "["):
        if named("finalizers") { return scanner.skipElements { skipText(&$0) } }
        return (named("managedFields") || named("ownerReferences")) && scanner.skipValue()
      case UInt8(ascii: "n"): return named("creationTimestamp") && scanner.skipValue()
      default:
        let start = scanner.offset
        let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
        return (named("generation") || named("deletionGracePeriodSeconds")) && scanner.skipValue()
          && bytes[start..<scanner.offset].allSatisfy(digits.contains)
      }
    }
  }

  private static func skipText(_ scanner: inout JSONScanner) -> Bool {
    scanner.next() == UInt8(ascii: "\"") && scanner.skipValue()
  }
}
