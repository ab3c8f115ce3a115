package import TernEngine

/// The result of an aggregation. It owns its values.
package struct RowTable: Sendable {
  /// A row leaves out what is missing.
  package typealias Row = [(name: [UInt8], value: RowValue)]

  package var rows: [Row] = []
  /// The hits or groups that passed the filters, before LIMIT. If a LIMIT ended the work early, the rest count as
  /// passed.
  package var total: Int = 0
  /// An estimate of its memory.
  package internal(set) var bytes: Int = 0

  package func write(to reply: ReplyBuffer) {
    if reply.isRESP3 {
      reply.raw("%5\r\n+attributes\r\n*0\r\n+total_results\r\n")
      reply.integer(total)
      reply.raw("+format\r\n+STRING\r\n+results\r\n")
      reply.array(rows.count)
    } else {
      reply.array(rows.count + 1)
      reply.integer(total)
    }
    for row in rows {
      if reply.isRESP3 { reply.raw("%2\r\n+extra_attributes\r\n") }
      reply.map(row.count)
      for (name, value) in row {
        reply.bulk(name)
        value.write(to: reply)
      }
      if reply.isRESP3 { reply.raw("+values\r\n*0\r\n") }
    }
    if reply.isRESP3 { reply.raw("+warning\r\n*0\r\n") }
  }
}
