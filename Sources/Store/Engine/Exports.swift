// The engine's interface uses these types throughout.
@_exported public import TernWire
