internal import CKeelsonExpat
internal import KeelsonPrimitives

/// An element of an XML response, without its attributes.
struct XMLElement {
  var name: String
  var children: [XMLElement] = []
  private var characters: Bytes = []

  var text: String { String(decoding: characters, as: UTF8.self) }

  /// Returns the first child with a name.
  subscript(name: String) -> XMLElement? { children.first { $0.name == name } }

  func all(_ name: String) -> [XMLElement] { children.filter { $0.name == name } }

  private final class Builder {
    static let depthMax = 32
    var open = [XMLElement(name: "")]
    var isRejected = false

    static func of(_ pointer: UnsafeMutableRawPointer?) -> Builder {
      unsafe Unmanaged<Builder>.fromOpaque(pointer.unsafelyUnwrapped).takeUnretainedValue()
    }
  }

  /// Returns the root element, or nil if the document is malformed, deeply nested or has a DTD.
  static func parse(_ bytes: Bytes) -> XMLElement? {
    // S3 sends white space to keep a connection open, also before the XML declaration.
    let document = bytes.drop { $0 <= 0x20 }
    guard document.firstRange(of: "<!DOCTYPE".utf8) == nil,
      let parser = unsafe XML_ParserCreate("UTF-8")
    else { return nil }
    defer { unsafe XML_ParserFree(parser) }
    let builder = Builder()
    unsafe XML_SetUserData(parser, Unmanaged.passUnretained(builder).toOpaque())
    unsafe XML_SetStartElementHandler(parser) { pointer, name, _ in
      let builder = unsafe Builder.of(pointer)
      if builder.open.count > Builder.depthMax { builder.isRejected = true }
      if !builder.isRejected {
        builder.open.append(XMLElement(name: unsafe name.map(String.init(cString:)) ?? ""))
      }
    }
    unsafe XML_SetEndElementHandler(parser) { pointer, _ in
      let builder = unsafe Builder.of(pointer)
      guard !builder.isRejected, let element = builder.open.popLast() else { return }
      builder.open[builder.open.count - 1].children.append(element)
    }
    unsafe XML_SetCharacterDataHandler(parser) { pointer, start, count in
      let builder = unsafe Builder.of(pointer)
      unsafe builder.open[builder.open.count - 1].characters += UnsafeRawBufferPointer(
        start: start, count: Int(count))
    }
    let status = unsafe document.withUnsafeBytes {
      unsafe XML_Parse(
        parser, $0.baseAddress?.assumingMemoryBound(to: CChar.self), Int32($0.count), 1)
    }
    return status == XML_STATUS_OK && !builder.isRejected ? builder.open[0].children.first : nil
  }

  static func escaped(_ text: String) -> String {
    text.map { ["&": "&amp;", "<": "&lt;", ">": "&gt;"][$0] ?? String($0) }.joined()
  }
}
