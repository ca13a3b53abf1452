// Users of the client need the types for revisions, leases and members. The rest are exported for source compatibility.
// `DecodingError` is omitted, because it would shadow the standard library's.
@_exported public import typealias Primitives.Bytes
@_exported public import struct Primitives.ByteReader
@_exported public import protocol Primitives.ByteSink
@_exported public import struct Primitives.ByteWriter
@_exported public import enum Primitives.CRC32C
@_exported public import struct Primitives.ClusterID
@_exported public import protocol Primitives.DecodingReader
@_exported public import enum Primitives.EditDistance
@_exported public import struct Primitives.FeatureLevel
@_exported public import struct Primitives.HardState
@_exported public import struct Primitives.KeyRange
@_exported public import struct Primitives.LeaseID
@_exported public import struct Primitives.UnownedByteReader
@_exported public import struct Primitives.LogEntry
@_exported public import struct Primitives.LogIndex
@_exported public import struct Primitives.MemberID
@_exported public import struct Primitives.MessageWriter
@_exported public import struct Primitives.Revision
@_exported public import struct Primitives.SubRevision
@_exported public import struct Primitives.Term
@_exported public import struct Primitives.TimelineID
@_exported public import enum Primitives.Version
@_exported public import func Primitives.compare
@_exported public import func Primitives.hexadecimal
@_exported public import func Primitives.invariant
@_exported public import func Primitives.isOrdered
