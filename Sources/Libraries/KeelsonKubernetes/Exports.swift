// The types that the library's declarations use, so that one import is enough.
@_exported public import APITypes
@_exported public import struct Documents.ListView
@_exported public import struct Documents.MapView
@_exported public import protocol Documents.ObjectView
@_exported public import enum Documents.Value
@_exported public import struct Primitives.ByteString
