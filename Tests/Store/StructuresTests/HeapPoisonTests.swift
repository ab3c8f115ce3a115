#if TERN_POISON_HEAP
  import Testing

  @testable import TernEngine

  /// Only Tests/Scripts/sanitizers.sh compiles these.
  @Suite struct HeapPoisonTests {
    /// The engine does the reading, which shows that the sanitizer sees its loads.
    private static func read(_ block: Block, at offset: Int) { print(Heap.sizedBytes(block + offset - 4)) }

    private func expectReport(_ result: ExitTest.Result?, _ place: SourceLocation = #_sourceLocation) {
      let report = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
      #expect(report.contains("use-after-poison"), sourceLocation: place)
    }

    @Test func `a read of a freed block is reported`() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        let heap = Heap()
        let block = heap.allocate(24)
        heap.free(block, 24)
        Self.read(block, at: 0)
      }
      expectReport(result)
    }

    @Test func `a read of a large freed block is reported`() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        let heap = Heap()
        let block = heap.allocate(10_000)
        heap.free(block, 10_000)
        Self.read(block, at: 9_996)
      }
      expectReport(result)
    }

    @Test func `a read of a block that a transaction has freed is reported`() async {
      let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
        let heap = Heap()
        heap.openSavepoint()
        let block = heap.allocateSized(24)
        heap.discard(block, .sized)
        Self.read(block, at: 8)
      }
      expectReport(result)
    }

    @Test(arguments: [12, 20, 24, 516, 4096, 4100]) func `blocks between free ones, and reused ones, are not reported`(
      size: Int
    ) {
      let heap = Heap()
      defer { heap.destroy() }
      func allocate() -> Block {
        Block(heap.allocate(size).initializeMemory(as: UInt8.self, repeating: 1, count: size))
      }
      var blocks = (0..<100).map { _ in allocate() }
      for round in 0..<4 {
        if round >= 2 { heap.openSavepoint() }
        let transient = allocate()
        heap.free(transient, size)
        if round == 2 { heap.commitSavepoint() }
        if round == 3 { heap.rollBackSavepoint() }

        let freed = stride(from: round % 2, to: blocks.count, by: 2)
        for i in freed { heap.free(blocks[i], size) }
        var steps = round * 20
        if size <= Slabs.blockBytesMax { heap.drainList(size: size, steps: &steps) }
        for i in stride(from: 1 - round % 2, to: blocks.count, by: 2) {
          #expect(UnsafeRawBufferPointer(start: blocks[i], count: size).allSatisfy { $0 == 1 })
        }
        for i in freed { blocks[i] = allocate() }
      }
    }
  }
#endif
