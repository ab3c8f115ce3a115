// The program's queues of jobs, and its recurring tasks.
//
// The keys are described in Sources/TernServices/Jobs/JobKeys.swift.

import { batch, pairs, run, session } from "./api.js";
import { plain } from "./bytes.js";
import { ask, notify } from "./dialog.js";
import { h } from "./dom.js";
import { ago, count, duration, number, time } from "./format.js";
import { live } from "./live.js";

const shownMax = 50;
const recurring = "schedule:";

let changed = () => {};
let chosen = null;
let lists = null;
let loadedAt = 0;

export const jobsView = {
  title: "Jobs",
  open(whenChanged) {
    changed = whenChanged;
    loadedAt = 0;
  },
  draw() {
    const queues = live.state.jobs ?? [];
    const tasks = queues.filter((queue) => queue.isRecurring);
    const others = queues.filter((queue) => !queue.isRecurring);
    if (chosen && Date.now() - loadedAt > 2000) load();
    return [
      h("section", { class: "card" }, h("h2", null, "Queues"),
        others.length === 0 ? h("p", { class: "empty" }, "No jobs have been enqueued yet.") : table(others, false)),
      tasks.length > 0 && h("section", { class: "card" }, h("h2", null, "Recurring tasks"), table(tasks, true)),
      chosen && lists && details(queues.find((queue) => queueName(queue) === chosen)),
    ];
  },
};

/// The queue behind a recurring task has a prefix.
const queueName = (queue) => (queue.isRecurring && !queue.name.startsWith(recurring) ? recurring + queue.name : queue.name);
/// The hash tag of a queue's name, if it has one, replaces that of the module.
const key = (kind, name) => `${/^[^{]*\{[^}]+\}/.test(name) ? "tern:jobs" : "{tern:jobs}"}:${kind}:${name}`;

function table(queues, areTasks) {
  const figures = ["running", "waiting", "delayed", "dead"];
  const titles = areTasks ? ["Task", "Next run", "Last run", "State"] : ["Queue", "Running", "Waiting", "Scheduled", "Failed"];
  const kind = (queue, figure) => (queue[figure] === 0 ? "dim" : figure === "dead" ? "bad" : "");
  return h("table", { class: "numbers", "aria-label": areTasks ? "Recurring tasks" : "Queues" },
    h("thead", null, h("tr", null, titles.map((title) => h("th", { key: title }, title)))),
    h("tbody", null, queues.map((queue) => h("tr", { key: queue.name },
      h("th", { scope: "row" }, h("button", {
        class: "cell", "aria-expanded": String(chosen === queueName(queue)), onclick: () => choose(queueName(queue)),
      }, queue.name.replace(recurring, ""), queue.isPaused && " (paused)")),
      areTasks
        ? [clock(queue.nextSlot), clock(queue.lastSlot), condition(queue)].map((text) => h("td", null, text))
        : figures.map((figure) => h("td", null, h("span", { class: kind(queue, figure) }, number(queue[figure]))))))));
}

const clock = (slot) => (slot ? time(slot) : "–");

function condition(task) {
  if (task.running > 0) return "running";
  if (task.waiting > 0) return "waiting";
  if (task.delayed > 0) return "to be repeated";
  return task.dead > 0 ? `${count(task.dead, "run")} failed` : "idle";
}

function choose(name) {
  chosen = chosen === name ? null : name;
  lists = null;
  loadedAt = 0;
  changed();
}

async function load() {
  loadedAt = Date.now();
  const name = chosen;
  try {
    const [delayed, dead, priorities, workers] = await batch(0, [
      ["ZRANGE", key("delayed", name), 0, shownMax - 1, "WITHSCORES"], ["ZRANGE", key("dead", name), 0, shownMax - 1, "WITHSCORES"],
      ["ZRANGE", key("priorities", name), 0, 0], ["HKEYS", key("workers", name)],
    ]);
    const collected = await batch(0, [
      ["LRANGE", key(`waiting:${priorities[0] ?? 0}`, name), 0, shownMax - 1],
      ...workers.slice(0, 100).map((worker) => ["HGETALL", key(`running:${worker}`, name)]),
    ]);
    const found = {
      running: collected.slice(1).flatMap((jobs) => pairs(jobs).map(([id, attempt]) => ({ id, attempt: Number(attempt) }))),
      waiting: collected[0].map((id) => ({ id })),
      delayed: pairs(delayed).map(([id, due]) => ({ id, due: Number(due.double ?? due) })),
      dead: pairs(dead).map(([id, at]) => ({ id, at: Number(at.double ?? at) })),
    };
    const all = Object.values(found).flat();
    if (all.length > 0) {
      const ids = all.map((job) => job.id);
      const kinds = ["data", "errors", "notes", "progress", "suspects"];
      const [data, errors, notes, progress, suspects] = await batch(0, kinds.map((kind) => ["HMGET", key(kind, name), ...ids]));
      all.forEach((job, index) => Object.assign(job, {
        data: data[index], error: errors[index], attempts: Number(notes[index]?.split(" ")[0] ?? 0), progress: progress[index],
        isSuspect: suspects[index] !== null,
      }));
    }
    if (name === chosen) lists = found;
  } catch (error) {
    notify(error.message, "bad");
  }
  changed();
}

function details(queue) {
  const titles = { running: "Running", waiting: "Waiting", delayed: "Scheduled", dead: "Failed" };
  return h("section", { class: "card" }, h("h2", null, chosen.replace(recurring, "")),
    queue && session.canWrite && h("p", { class: "buttons" },
      h("button", { onclick: () => act(queue.isPaused ? "RESUME" : "PAUSE") }, queue.isPaused ? "Resume" : "Pause")),
    Object.values(lists).every((list) => list.length === 0) && h("p", { class: "empty" }, "There are no jobs now."),
    Object.entries(titles).map(([kind, title]) => lists[kind].length > 0 && h("div", { key: kind },
      h("h3", null, title),
      h("ul", { class: "jobs" }, lists[kind].map((job) => h("li", { key: job.id },
        h("strong", null, `#${job.id}`), h("code", null, job.data === null ? "cancelled" : plain(job.data)),
        h("span", { class: "dim" }, state(kind, job)),
        job.error && h("span", { class: "bad" }, plain(job.error)),
        kind !== "dead" && job.data !== null && session.canWrite && h("span", { class: "buttons" },
          h("button", { class: "danger", onclick: () => abort(job) }, "Abort")),
        kind === "dead" && session.canWrite && h("span", { class: "buttons" },
          h("button", { onclick: () => act("REVIVE", job.id) }, "Try again"),
          h("button", { class: "danger", onclick: () => act("CANCEL", job.id) }, "Remove"))))))));
}

function state(kind, job) {
  switch (kind) {
    case "running": return [`attempt ${job.attempt}`, job.progress && plain(job.progress)].filter(Boolean).join(", ");
    case "delayed": {
      if (job.isSuspect) return "its worker died; it waits for an instance that the cluster can lose";
      const due = job.due > Date.now() ? `in ${duration(Math.ceil((job.due - Date.now()) / 1000) * 1000)}` : "now";
      return job.attempts > 0 ? `${due}, after ${count(job.attempts, "attempt")}` : due;
    }
    case "dead": return `${ago(job.at)}, after ${count(job.attempts, "attempt")}`;
    default: return "";
  }
}

async function abort(job) {
  const text = "It is stopped if it is running, and is not tried again.";
  if (await ask({ title: `Abort job #${job.id}?`, text, action: "Abort", isDangerous: true })) await act("ABORT", job.id);
}

async function act(command, ...rest) {
  try {
    await run(0, `JOBS.${command}`, chosen, ...rest);
    loadedAt = 0;
    changed();
  } catch (error) {
    notify(error.message, "bad");
  }
}
