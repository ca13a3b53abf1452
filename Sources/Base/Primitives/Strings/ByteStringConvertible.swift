/// Like `CustomStringConvertible`, for a description that can contain a client's text.
public protocol ByteStringConvertible: TextOutputStreamable {
  var description: ByteString { get }
}

extension ByteStringConvertible {
  public func write(to target: inout some TextOutputStream) { description.write(to: &target) }
}
