// The call sites in the program's code that take the most time, on all instances together.

import { pairs, run, session, toNumber } from "./api.js";
import { plain } from "./bytes.js";
import { notify } from "./dialog.js";
import { h } from "./dom.js";
import { count, duration, number } from "./format.js";

const shownMax = 100;
const refreshAfter = 5000;
const micros = (value) => (value > 0 ? duration(value / 1000) : "–");
const columns = [
  ["calls", "Calls", number], ["usec", "Time", micros], ["mean", "Mean", micros], ["waited_usec", "Waited", micros],
  ["slowest_usec", "Slowest", micros], ["decoded", "Decoded", number], ["returned", "Returned", number], ["reruns", "Reruns", number],
  ["scans", "Scans", number],
];
const orders = { usec: "time", waited_usec: "waited", slowest_usec: "slowest", calls: "calls", reruns: "reruns" };

let changed = () => {};
let loadedAt = 0;
let report = null;
let order = "usec";

export const callsView = {
  title: "Calls",
  open(whenChanged) {
    changed = whenChanged;
    loadedAt = 0;
    report = null;
  },
  draw() {
    if (Date.now() - loadedAt > refreshAfter) load();
    if (!report) return h("p", { class: "empty" }, "Asking all instances…");
    if (report.error) return h("p", { class: "bad", role: "alert" }, report.error);
    return [report.missing.length > 0 && gaps(), callSites()];
  },
};

const fields = (reply) => Object.fromEntries(pairs(reply));

function callSite(reply) {
  const row = fields(reply);
  for (const [name] of columns) row[name] = toNumber(row[name]);
  return { ...row, mean: row.usec / row.calls, index: row.index?.status };
}

async function load() {
  // No second request begins while a slow member delays this one.
  loadedAt = Infinity;
  try {
    const reply = fields(await run(0, "RECORDS", "CALLS", "CLUSTER", "LIMIT", 2000));
    report = { ...reply, places: reply.places.map(callSite) };
  } catch (error) {
    report = { error: error.message };
  }
  loadedAt = Date.now();
  changed();
}

const reset = () => run(0, "RECORDS", "RESETCALLS", "CLUSTER").catch((error) => notify(error.message, "bad")).then(load);

function gaps() {
  return h("div", { class: "banner missing", role: "alert" },
    h("p", null, h("strong", null, "These figures are incomplete.")), report.missing.map((line) => h("p", null, plain(line))));
}

function callSites() {
  const rows = [...report.places].sort((a, b) => b[order] - a[order]).slice(0, shownMax);
  const others = report.places.length - rows.length + report.more;
  const choose = (name) => () => {
    order = name;
    changed();
  };
  return h("section", { class: "card" },
    h("div", { class: "title" }, h("h2", null, `Call sites in the program, on ${count(report.instances, "instance")}`),
      h("div", { class: "formats", role: "group", "aria-label": "Order" },
        Object.entries(orders).map(([name, text]) => h("button", { "aria-pressed": String(order === name), onclick: choose(name) }, text))),
      session.canWrite && h("button", { class: "reset", onclick: reset }, "Reset")),
    h("p", { class: "dim" }, "Since each instance's start or the last reset. Time is a call's own work, without its waits."),
    rows.length === 0 ? h("p", { class: "empty" }, "No calls yet.")
      : h("div", { class: "calls" }, h("table", { class: "numbers", "aria-label": "Call sites in the program" },
        h("thead", null, h("tr", null, h("th", null, "Call site"), columns.map(([, title]) => h("th", null, title)))), rows.map(figures))),
    others > 0 && h("p", { class: "dim" }, `and ${count(others, "other")}`));
}

function figures(row) {
  return h("tbody", { key: `${row.place} ${row.call}` },
    h("tr", null,
      h("th", { scope: "row" }, plain(row.place), " ", h("span", { class: "dim" }, plain(row.call))),
      columns.map(([name, , format]) => h("td", { class: row[name] === 0 ? "dim" : name === "scans" && "bad" }, format(row[name])))),
    row.plan && h("tr", { class: "plan" }, h("td", { colspan: columns.length + 1 },
      h("p", { class: "dim" }, plain(row.plan)),
      row.index && h("p", null, "Add ", h("code", { class: "index" }, row.index), " to ",
        h("code", null, `${row.type}.indexes`)))),
    row.advice && h("tr", { class: "plan" },
      h("td", { colspan: columns.length + 1 }, h("p", { class: "advice" }, plain(row.advice)))));
}
