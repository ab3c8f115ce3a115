// The drivers' interface uses these types throughout.
@_exported public import TernSystem
