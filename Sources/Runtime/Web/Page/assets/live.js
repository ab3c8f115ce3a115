// The node's reports, one a second, and the connection to it.
//
// Only a page that is visible is connected, so that hidden tabs cost nothing. A connection that is silent for too long is replaced: after a
// laptop's sleep nothing else shows that it is dead.

import { loadSession, request, session } from "./api.js";
import { parts } from "./format.js";

export const live = {
  /// connecting, live, lost, hidden, or login
  status: "connecting",
  lostAt: 0,
  reason: "",
  state: null,
  /// The latest last.
  events: [],
  history: null,
  /// The counters of the last minute, the latest last.
  samples: [],
};

const silenceMax = 8000;
const samplesMax = 61;
let changed = () => {};
let source = null;
let retry = null;
let failures = 0;
let heard = 0;
/// The sample at the end of the history.
let point = null;

export function follow(whenChanged) {
  changed = whenChanged;
  document.addEventListener("visibilitychange", () => (document.hidden ? suspend() : connect()));
  setInterval(() => {
    if (source && Date.now() - heard > silenceMax) lose("");
  }, 2000);
  return connect();
}

export async function connect() {
  clearTimeout(retry);
  disconnect();
  if (document.hidden) return suspend();
  const attempt = (source = { close() {} });
  heard = Date.now();
  try {
    // A node that was restarted expects another CSRF token.
    await loadSession();
  } catch (error) {
    if (source === attempt) lose(error.status > 0 ? error.message : "");
    return;
  }
  if (source !== attempt) return;
  if (session.needsLogin) {
    disconnect();
    live.status = "login";
    return changed();
  }
  const stream = (source = new EventSource("api/live"));
  stream.addEventListener("state", (event) => receive(JSON.parse(event.data)));
  stream.addEventListener("log", (event) => {
    heard = Date.now();
    live.events = [...live.events.slice(-99), JSON.parse(event.data)];
    changed();
  });
  stream.addEventListener("bye", () => lose("The node is stopping."));
  stream.onerror = async () => {
    if (source !== stream) return;
    const wasRefused = live.status !== "live";
    lose("");
    if (wasRefused) await explain();
  };
}

function disconnect() {
  source?.close();
  source = null;
}

function suspend() {
  clearTimeout(retry);
  disconnect();
  live.status = "hidden";
}

function lose(reason) {
  disconnect();
  if (live.status !== "lost") live.lostAt = live.state ? heard : Date.now();
  live.status = "lost";
  live.reason = reason;
  retry = setTimeout(connect, Math.min(5000, 500 * 2 ** failures++));
  changed();
}

/// An EventSource does not report the reason of a refusal.
async function explain() {
  const abort = new AbortController();
  setTimeout(() => abort.abort(), 1000);
  try {
    await request("api/live", undefined, abort.signal);
  } catch (error) {
    if (error.status > 0 && live.status === "lost") live.reason = error.message;
    changed();
  }
}

function receive(state) {
  heard = Date.now();
  failures = 0;
  live.status = "live";
  live.state = state;
  const sample = read(state);
  if (state.history) {
    live.history = state.history;
    live.samples = [];
    point = { ...sample, time: state.history.end || state.time };
  }
  if (state.events) live.events = state.events;
  live.samples = [...live.samples.slice(1 - samplesMax), sample];
  extendHistory(sample);
  changed();
}

/// The first state has the history; later points are added here.
function extendHistory(sample) {
  const { step, series } = live.history ?? {};
  if (!step || sample.time - point.time < step * 1000 - 200) return;
  const values = rates(point, sample);
  for (const name in series) series[name] = [...series[name].slice(-359), values[name] ?? null];
  live.history = { step, end: sample.time, series };
  point = sample;
}

function read({ time, info, clusters }) {
  const all = Object.assign({}, ...Object.values(info));
  const number = (name) => Number(all[name] ?? NaN);
  const sum = (section, name) =>
    Object.values(info[section] ?? {}).reduce((total, text) => total + Number(parts(text)[name] ?? 0), 0);
  return {
    time,
    commands: info.commandstats ?? {},
    counters: {
      ops: number("total_commands_processed"),
      hits: number("keyspace_hits"),
      misses: number("keyspace_misses"),
      cpu: 100 * (number("used_cpu_sys") + number("used_cpu_user")),
    },
    calls: sum("commandstats", "calls"),
    microseconds: sum("commandstats", "usec"),
    gauges: {
      memory: number("used_memory"),
      rss: number("used_memory_rss"),
      clients: number("connected_clients"),
      input: number("instantaneous_input_kbps"),
      output: number("instantaneous_output_kbps"),
      keys: sum("keyspace", "keys"),
      lag: Math.max(...(clusters?.[0]?.nodes ?? []).map((node) => node.lag ?? -1)),
    },
  };
}

/// Figures between two samples: per second, or null if a counter has started again.
function rates(before, after) {
  const seconds = (after.time - before.time) / 1000;
  const values = {};
  for (const name in after.counters) {
    const growth = after.counters[name] - before.counters[name];
    values[name] = growth >= 0 && seconds > 0 ? growth / seconds : null;
  }
  for (const name in after.gauges) values[name] = after.gauges[name] >= 0 ? after.gauges[name] : null;
  const calls = after.calls - before.calls;
  values.latency = calls > 0 ? (after.microseconds - before.microseconds) / calls : null;
  return values;
}

/// The figures of the last few seconds.
export function current() {
  const { samples, history } = live;
  if (samples.length > 1) return rates(samples[Math.max(0, samples.length - 4)], samples.at(-1));
  const values = samples[0] ? { ...samples[0].gauges } : {};
  for (const name of ["ops", "hits", "misses", "cpu", "latency"]) values[name] = history?.series[name]?.at(-1) ?? null;
  return values;
}

/// The course of a figure during the last hour, up to now. In a node's first minute these are single seconds, so that something moves from
/// the beginning. `width` is the least number of points to make room for.
export function course() {
  const { history, samples, state } = live;
  if (history?.series.ops.length >= 6 || samples.length < 2) {
    const now = current();
    return { step: history?.step ?? 10, end: state.time, width: 7, of: (name) => [...(history?.series[name] ?? []), now[name] ?? null] };
  }
  const seconds = samples.slice(1).map((sample, index) => rates(samples[index], sample));
  return { step: 1, end: state.time, width: 20, of: (name) => seconds.map((values) => values[name] ?? null) };
}

/// INFO fields of all sections.
export const field = (name) => {
  for (const section of Object.values(live.state?.info ?? {})) if (name in section) return section[name];
  return undefined;
};

/// The words for roles on all pages: Tern's in a cluster with a quorum, and otherwise those of Redis.
export const roleNames = (cluster = live.state?.clusters?.[0]) =>
  cluster?.durability === "quorum" ? { primary: "leader", replica: "follower" } : { primary: "primary", replica: "replica" };

export const figure = (name) => Number(field(name) ?? NaN);

/// The address of another node's page. If the node does not know it, and they are on one machine, it is guessed: the ports of pages are as
/// far apart as those of the nodes.
export function pageOf(node) {
  if (node.page) return /^https?:/.test(node.page) ? node.page : null;
  const [own, other] = [session.address, node.address].map((address) => /^(.*):(\d+)$/.exec(address ?? ""));
  if (session.kind !== "server" || !own || !other || own[1] !== other[1] || !location.port) return null;
  const port = Number(location.port) + Number(other[2]) - Number(own[2]);
  return port > 0 && port < 65536 ? `${location.protocol}//${location.hostname}:${port}/` : null;
}
