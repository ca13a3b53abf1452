// Users of the client need the types for revisions, leases and members. The rest are exported for source compatibility.
// `DecodingError` is omitted, because it would shadow the standard library's.
@_exported public import typealias KeelsonPrimitives.Bytes
@_exported public import struct KeelsonPrimitives.ByteReader
@_exported public import protocol KeelsonPrimitives.ByteSink
@_exported public import struct KeelsonPrimitives.ByteWriter
@_exported public import enum KeelsonPrimitives.CRC32C
@_exported public import struct KeelsonPrimitives.ClusterID
@_exported public import protocol KeelsonPrimitives.DecodingReader
@_exported public import enum KeelsonPrimitives.EditDistance
@_exported public import struct KeelsonPrimitives.FeatureLevel
@_exported public import struct KeelsonPrimitives.HardState
@_exported public import struct KeelsonPrimitives.KeyRange
@_exported public import struct KeelsonPrimitives.LeaseID
@_exported public import struct KeelsonPrimitives.UnownedByteReader
@_exported public import struct KeelsonPrimitives.LogEntry
@_exported public import struct KeelsonPrimitives.LogIndex
@_exported public import struct KeelsonPrimitives.MemberID
@_exported public import struct KeelsonPrimitives.MessageWriter
@_exported public import struct KeelsonPrimitives.Revision
@_exported public import struct KeelsonPrimitives.SubRevision
@_exported public import struct KeelsonPrimitives.Term
@_exported public import struct KeelsonPrimitives.TimelineID
@_exported public import enum KeelsonPrimitives.Version
@_exported public import func KeelsonPrimitives.compare
@_exported public import func KeelsonPrimitives.hexadecimal
@_exported public import func KeelsonPrimitives.invariant
@_exported public import func KeelsonPrimitives.isOrdered
