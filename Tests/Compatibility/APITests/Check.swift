import Testing

/// As `#expect`, for conditions in which several parts can throw.
func check(_ condition: Bool, _ place: SourceLocation = #_sourceLocation) { #expect(condition, sourceLocation: place) }
