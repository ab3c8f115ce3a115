// The interface of persistence uses these types throughout.
@_exported public import TernFiles
