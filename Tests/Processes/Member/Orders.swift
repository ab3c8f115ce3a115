import Foundation
import Synchronization

/// The orders and results of this process's clients.
struct Orders {
  var round = 0
  var set = ""
  var register = ""
  var isOpen = false
  var busy = 0
  var isPauseAsked = false
  var nextID = 0
}
let orders = Mutex(Orders())

func steadyTime() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_MONOTONIC, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}

/// Writes a line with a single call: a line that a kill interrupts was not acknowledged.
func tell(_ line: String) {
  let bytes = Array((line + "\n").utf8)
  _ = bytes.withUnsafeBytes { write(1, $0.baseAddress, $0.count) }
}

func answerPause(_ orders: inout Orders) {
  guard orders.isPauseAsked, orders.busy == 0 else { return }
  orders.isPauseAsked = false
  tell("paused")
}
