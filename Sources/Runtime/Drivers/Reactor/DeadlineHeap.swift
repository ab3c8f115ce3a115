/// A binary heap with the least element in front.
struct DeadlineHeap<Element: Comparable> {
  private(set) var unordered: [Element] = []

  init() {}

  init(_ elements: [Element]) {
    for element in elements { insert(element) }
  }

  var count: Int { unordered.count }
  var min: Element? { unordered.first }

  mutating func insert(_ element: Element) {
    unordered.append(element)
    var index = unordered.count - 1
    while index > 0 {
      let parent = (index - 1) / 2
      guard unordered[index] < unordered[parent] else { return }
      unordered.swapAt(index, parent)
      index = parent
    }
  }

  @discardableResult
  mutating func popMin() -> Element? {
    guard let last = unordered.popLast() else { return nil }
    guard let least = unordered.first else { return last }
    unordered[0] = last
    var index = 0
    while true {
      var child = 2 * index + 1
      guard child < unordered.count else { return least }
      if child + 1 < unordered.count, unordered[child + 1] < unordered[child] { child += 1 }
      guard unordered[child] < unordered[index] else { return least }
      unordered.swapAt(index, child)
      index = child
    }
  }
}
