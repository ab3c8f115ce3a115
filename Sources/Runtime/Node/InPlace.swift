/// Reads a large structure that a class stores. To call a method on it directly, Swift would copy it first, and retain all its parts.
///
/// This counts as a write access, so `read` must not reach the value in any other way.
@inline(__always)
func inPlace<Value, Result>(_ value: inout Value, _ read: (borrowing Value) -> Result) -> Result { read(value) }
