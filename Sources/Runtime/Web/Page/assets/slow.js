// The commands, keys and clients that take most of the node's time.

import { batch, pairs, request, run, session, toNumber } from "./api.js";
import { identity, plain } from "./bytes.js";
import { bar } from "./chart.js";
import { notify } from "./dialog.js";
import { h } from "./dom.js";
import { ago, count, duration, number, parts, time } from "./format.js";
import { live } from "./live.js";

const shownMax = 15;
const refreshAfter = 5000;

let changed = () => {};
let loadedAt = 0;
let log = null;
let spikes = null;
let settings = {};
let sample = null;
let isSampling = false;
let span = "minute";

export const slowView = {
  title: "Slow and hot",
  open(whenChanged) {
    changed = whenChanged;
    loadedAt = 0;
    if (!sample) listen();
  },
  draw() {
    if (Date.now() - loadedAt > refreshAfter) load();
    return [commands(), h("div", { class: "halves" }, slowCommands(), latency()), traffic()];
  },
};

const micros = (value) => duration(value / 1000);

async function load() {
  loadedAt = Date.now();
  const [slow, latest, limits] = await batch(0, [
    ["SLOWLOG", "GET", 50], ["LATENCY", "LATEST"], ["CONFIG", "GET", "slowlog-log-slower-than", "latency-monitor-threshold"],
  ]).catch(() => []);
  if (!slow) return;
  log = slow;
  spikes = latest;
  settings = Object.fromEntries(pairs(limits));
  changed();
}

// MARK: by command

function commands() {
  const { samples } = live;
  const latest = samples.at(-1).commands;
  const earlier = span === "minute" ? samples[0].commands : {};
  const percentiles = live.state.info.latencystats ?? {};
  const rows = Object.entries(latest).map(([field, text]) => {
    const [now, before] = [parts(text), parts(earlier[field])];
    const name = field.slice("cmdstat_".length);
    return {
      name, calls: now.calls - (before.calls ?? 0), usec: now.usec - (before.usec ?? 0),
      failed: now.failed_calls - (before.failed_calls ?? 0) + (now.rejected_calls - (before.rejected_calls ?? 0)),
      slowest: parts(percentiles[`latency_percentiles_usec_${name}`])["p99"],
    };
  }).filter((row) => row.calls > 0 || row.failed > 0).sort((a, b) => b.usec - a.usec);
  const total = rows.reduce((sum, row) => sum + row.usec, 0);
  const choose = (value) => () => {
    span = value;
    changed();
  };
  return h("section", { class: "card" },
    h("div", { class: "title" }, h("h2", null, "Commands by time"),
      h("div", { class: "formats", role: "group", "aria-label": "Time span" },
        h("button", { "aria-pressed": String(span === "minute"), onclick: choose("minute") }, "last minute"),
        h("button", { "aria-pressed": String(span === "start"), onclick: choose("start") }, "since the start"))),
    rows.length === 0 && h("p", { class: "empty" }, "No commands in this time."),
    rows.length > 0 && h("table", { class: "numbers commands", "aria-label": "Commands by time" },
      h("thead", null, h("tr", null,
        ["Command", "Share", "Calls", "Mean", "99 % within", "Errors"].map((name) => h("th", { key: name }, name)))),
      h("tbody", null, rows.slice(0, shownMax).map((row) => h("tr", { key: row.name },
        h("th", { scope: "row" }, row.name.replace("|", " ").toUpperCase()),
        h("td", { class: "share" }, bar(row.usec, rows[0].usec), h("span", null, `${number(total > 0 ? (100 * row.usec) / total : 0)} %`)),
        h("td", null, number(row.calls)),
        h("td", null, row.calls > 0 ? micros(row.usec / row.calls) : "–"),
        h("td", null, row.slowest ? micros(Number(row.slowest)) : "–"),
        h("td", { class: row.failed > 0 ? "bad" : "dim" }, number(row.failed)))))),
    rows.length > shownMax && h("p", { class: "dim" }, `and ${count(rows.length - shownMax, "other")}`));
}

// MARK: slow commands

function slowCommands() {
  const limit = Number(settings["slowlog-log-slower-than"]);
  return h("section", { class: "card" },
    h("h2", null, "Slow commands"),
    log?.error && h("p", { class: "bad" }, log.error),
    Array.isArray(log) && log.length === 0 && h("p", { class: "empty" },
      limit < 0 ? "Off: slowlog-log-slower-than is negative." : `No command took more than ${micros(limit)}.`),
    Array.isArray(log) && log.length > 0 && h("ol", { class: "slow" }, log.map(([id, seconds, usec, words, address, name]) =>
      h("li", { key: id },
        h("strong", null, micros(usec)),
        h("code", null, words.map((word) => plain(word)).join(" ")),
        h("span", { class: "dim" }, `${time(seconds * 1000)}${address ? `, by ${plain(name) || plain(address)}` : ""}`)))));
}

function latency() {
  const isOff = settings["latency-monitor-threshold"] === "0";
  return h("section", { class: "card" },
    h("h2", null, "Latency events"),
    spikes?.error && h("p", { class: "bad" }, spikes.error),
    isOff && h("p", { class: "empty" },
      "Not recorded. ", h("code", null, "CONFIG SET latency-monitor-threshold 100"), " records whatever takes 100 ms. ",
      session.canWrite && h("button", { onclick: () =>
        run(0, "CONFIG", "SET", "latency-monitor-threshold", "100").then(load, (error) => notify(error.message, "bad")) }, "Turn on")),
    !isOff && Array.isArray(spikes) && spikes.length === 0 && h("p", { class: "empty" },
      `Nothing took more than ${number(Number(settings["latency-monitor-threshold"]))} ms.`),
    Array.isArray(spikes) && spikes.length > 0 && h("table", { class: "numbers", "aria-label": "Latency events" },
      h("thead", null, h("tr", null, ["Event", "Last", "Latest", "Longest"].map((name) => h("th", { key: name }, name)))),
      h("tbody", null, spikes.map(([name, seconds, latest, longest]) => h("tr", { key: name },
        h("th", { scope: "row" }, name), h("td", null, ago(seconds * 1000)), h("td", null, duration(toNumber(latest))),
        h("td", null, duration(toNumber(longest))))))));
}

// MARK: keys and clients

async function listen() {
  if (isSampling) return;
  isSampling = true;
  changed();
  try {
    sample = await request("api/sample", { millis: 1000 });
    const list = await run(0, "CLIENT", "LIST").catch(() => "");
    sample.clientNames = new Map(String(list).split("\n").map((line) => [/ addr=(\S+)/.exec(line)?.[1], / name=(\S+)/.exec(line)?.[1]]));
  } catch (error) {
    sample = { error: error.message };
  }
  isSampling = false;
  changed();
}

function traffic() {
  const isThere = sample && !sample.error;
  const link = (key) => ({ name: plain(key), href: `#/keys/0/${encodeURIComponent(identity(key))}` });
  return h("section", { class: "card" },
    h("div", { class: "title" }, h("h2", null, "Busiest keys and clients"),
      h("button", { disabled: isSampling, onclick: listen }, isSampling ? "Listening…" : "Listen again")),
    h("p", { class: "dim" }, isThere ? `${count(sample.commands, "command")} in ${duration(sample.millis)}`
      : sample?.error ?? "The page listens to the node's commands for a second."),
    isThere && h("div", { class: "halves traffic" },
      ranking("Keys", sample.keys.map(({ key, count }) => ({ count, ...link(key) }))),
      ranking("Clients", sample.clients.map((entry) => ({ ...entry, name: sample.clientNames?.get(entry.address) ?? entry.address })))));
}

function ranking(title, entries) {
  return h("div", null, h("h3", null, title),
    entries.length === 0 && h("p", { class: "empty" }, "None"),
    h("ol", { class: "ranking" }, entries.slice(0, shownMax).map((entry, index) => h("li", { key: index },
      entry.href ? h("a", { href: entry.href }, entry.name) : h("span", null, entry.name),
      bar(entry.count, entries[0].count), h("span", { class: "amount" }, number(entry.count))))));
}
