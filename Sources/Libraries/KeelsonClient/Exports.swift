// The types that the library's declarations use, so that one import is enough.
@_exported public import typealias KeelsonPrimitives.Bytes
@_exported public import struct KeelsonPrimitives.ClusterID
@_exported public import struct KeelsonPrimitives.LeaseID
@_exported public import struct KeelsonPrimitives.LogIndex
@_exported public import struct KeelsonPrimitives.MemberID
@_exported public import struct KeelsonPrimitives.Revision
@_exported public import struct KeelsonPrimitives.Term
@_exported public import struct KeelsonPrimitives.TimelineID
