// A node's interface uses these types throughout.
@_exported public import TernSettings
