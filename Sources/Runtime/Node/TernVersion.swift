/// The version of this package. The Debian package, the container image and the tag of a release take it from here.
package enum TernVersion {
  package static let current = "0.7.0"
}
