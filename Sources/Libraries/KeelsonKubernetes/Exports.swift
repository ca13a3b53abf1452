// The types that the library's declarations use, so that one import is enough.
@_exported public import KeelsonAPITypes
@_exported public import struct KeelsonDocuments.ListView
@_exported public import struct KeelsonDocuments.MapView
@_exported public import protocol KeelsonDocuments.ObjectView
@_exported public import enum KeelsonDocuments.Value
@_exported public import struct KeelsonPrimitives.ByteString
