import Foundation
import Tern

// The first example of the README, as a whole program.
do {
  let node = try Node(configuration: .init(port: 6380, directory: "data"))
  try node.start()
  try await node.keyspace.set("greeting", "Hello")
  try await node.run()
} catch {
  // Such as a port that is taken. An error that leaves main.swift would crash the program.
  print(error)
  exit(1)
}
