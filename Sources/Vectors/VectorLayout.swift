/// The vectors of a field, and how they are indexed.
package struct VectorLayout {}
