// Leaves jobs, a lock, a session and a cached value in the current folder, as a process that dies would: see make.sh.
import Foundation
import Tern
import TernServices

struct Mail: Job {
  var to: String
}

let node: Node = try Node(configuration: .init(directory: ".", persistence: .appendOnly(.always)))
try node.start()
let services: Services = Services(node)
try node.set("written-at", Int(Date().timeIntervalSince1970))

let mails: JobQueue<Mail> = services.jobs(Mail.self)
try await mails.enqueue(Mail(to: "dead"))
try await mails.enqueue(Mail(to: "running"))
let worker: JobWorker<Mail> = mails.worker(concurrency: 1) { mail, _ in
  if mail.to == "dead" { throw PermanentFailure("no such address") }
  try await Task.sleep(for: .seconds(600))
}
Task { try await worker.run() }
while try await mails.counts() != JobCounts(running: 1, dead: 1) { try await Task.sleep(for: .milliseconds(10)) }
try await mails.enqueue(Mail(to: "waiting"), unique: "only")
try await mails.enqueue(Mail(to: "urgent"), priority: 5)
try await mails.enqueue(Mail(to: "delayed"), delay: .seconds(30))

// A century, since tests load the files at any later time.
let lifetime: Duration = .seconds(100 * 365 * 86_400)
try node.set("session", try await services.sessions("web", of: String.self, lifetime: lifetime).begin("ada"))
_ = try await services.cache("prices", of: Int.self, lifetime: lifetime).value(for: "pen", tags: ["shop"]) { 7 }

try await services.withLock("report") { fence in
  try node.set("token", fence.token)
  _exit(0)
}
