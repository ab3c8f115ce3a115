// How the node is doing: warnings, figures with the last hour, memory, log and disk.

import { session } from "./api.js";
import { chart } from "./chart.js";
import { h } from "./dom.js";
import { ago, bytes, count, duration, number, parts } from "./format.js";
import { course, current, field, figure, live, roleNames } from "./live.js";

export const overviewView = { title: "Overview", draw };

const percent = (value) => `${number(value)} %`;
const perSecond = (value) => `${number(value)}/s`;
const kilobytes = (value) => `${bytes(value * 1024)}/s`;
const micros = (value) => duration(value / 1000);

function draw(changed) {
  const now = current();
  const { step, end, width, of: series } = course();
  const tile = (id, label, value, options) => {
    const { format = number, values = series(id), ...others } = options;
    return h("section", { class: "card tile", key: id, id: `figure-${id}` },
      h("h2", null, label),
      h("p", { class: "figure" }, value === null ? "–" : format(value)),
      others.note && h("p", { class: "side" }, others.note),
      chart({ id, label, values, step, end, width, format, changed, ...others }));
  };
  const ratio = (hits, misses) => (hits + misses > 0 ? (100 * hits) / (hits + misses) : null);
  const misses = series("misses");
  const isServer = session.kind === "server";
  const limit = figure("maxmemory");
  const lag = now.lag ?? null;
  const minutes = Math.round((series("ops").length * step) / 60);
  return [
    warnings(),
    h("h2", { class: "divider" }, minutes >= 59 ? "The last hour" : minutes > 1 ? `The last ${minutes} minutes` : "The last minute"),
    h("div", { class: "tiles" },
      tile("ops", "Requests", now.ops, { format: perSecond }),
      isServer && tile("latency", "Time per command", now.latency, { format: micros, note: now.latency === null && "no commands now" }),
      tile("cpu", "Processor", now.cpu, { format: percent, note: "of one core" }),
      isServer && tile("memory", "Memory", now.memory, {
        format: bytes, below: series("rss"), note: limit > 0 ? `of ${bytes(limit)}` : `${bytes(now.rss)} resident` }),
      tile("clients", "Clients", now.clients, { note: figure("blocked_clients") > 0 && `${number(figure("blocked_clients"))} waiting` }),
      isServer && tile("hits", "Hit ratio", ratio(now.hits, now.misses), {
        format: percent, top: 100, values: series("hits").map((hits, index) => (hits === null ? null : ratio(hits, misses[index] ?? 0))),
        note: now.hits + now.misses === 0 && "no reads now" }),
      tile("output", "Sent", now.output, { format: kilobytes, below: series("input"), note: `${kilobytes(now.input)} received` }),
      isServer && tile("keys", "Keys", now.keys, {}),
      lag !== null && tile("lag", "Replicas behind", lag, { format: bytes, note: lag === 0 && "all in step" })),
    isServer && h("div", { class: "halves" }, memory(), disk()),
    server(),
  ];
}

function warnings() {
  const { warnings } = live.state;
  return warnings.length > 0 && h("ul", { class: "warnings", "aria-label": "Warnings" }, warnings.map((warning) =>
    h("li", { class: warning.level, key: warning.id },
      h("strong", null, warning.text), warning.remedy && h("span", { class: "remedy" }, warning.remedy))));
}

/// The parts of `used_memory`.
function memory() {
  const used = figure("used_memory");
  const kinds = [
    ["Data", figure("used_memory_dataset")],
    ["Replication log", figure("mem_replication_backlog")],
    ["Clients", figure("mem_clients_normal") + figure("mem_clients_slaves")],
    ["Append-only file's buffer", figure("mem_aof_buffer")],
    ["Scripts", figure("used_memory_vm_total") + figure("used_memory_scripts")],
  ].filter(([, value]) => value > 0);
  const rest = used - kinds.reduce((sum, [, value]) => sum + value, 0);
  if (rest > 0) kinds.push(["The rest", rest]);
  const total = kinds.reduce((sum, [, value]) => sum + value, 0);
  return h("section", { class: "card" },
    h("h2", null, "Memory by kind"),
    h("div", { class: "stack", "aria-hidden": "true" },
      kinds.map(([name, value], index) => h("span", { key: name, class: `kind${index}`, style: { width: `${(100 * value) / total}%` } }))),
    list([
      ...kinds.map(([name, value], index) => [[h("span", { class: `swatch kind${index}`, "aria-hidden": "true" }), name], bytes(value)]),
      ["Highest so far", bytes(figure("used_memory_peak"))],
      ["Evicted keys", number(figure("evicted_keys"))],
      ["Expired keys", number(figure("expired_keys"))],
    ]));
}

function disk() {
  const lastSave = figure("rdb_last_save_time") * 1000;
  const facts = [["Append-only file", field("aof_enabled") === "1" ? bytes(figure("aof_current_size")) : "off"]];
  if (field("aof_enabled") === "1") {
    facts.push(
      ["Last write", field("aof_last_write_status") === "ok" ? "fine" : "failed"],
      ["Slow syncs", number(figure("aof_delayed_fsync"))],
      ["Rewrite", field("aof_rewrite_in_progress") === "1" ? "running" : `at ${bytes(figure("aof_base_size"))} last time`]);
  }
  facts.push(
    ["Snapshot", field("rdb_bgsave_in_progress") === "1" ? `running, ${number(figure("current_save_keys_processed"))} keys so far`
      : figure("rdb_saves") > 0 ? ago(lastSave) : "none since the start"],
    ["Changes since then", number(figure("rdb_changes_since_last_save"))],
    ["Last check", figure("tern_check_time") > 0
      ? `${field("tern_check_status") === "ok" ? "fine" : "failed"}, ${ago(figure("tern_check_time") * 1000)}` : "none since the start"],
    ["Backup", !field("tern_backup_status") ? "off" : field("tern_backup_status") === "err" ? "failing"
      : field("tern_backup_status") === "starting" ? "starting"
      : field("tern_backup_writing") === "1" ? `${number(figure("tern_backup_lag_seconds"))} s behind` : `written by the ${roleNames().primary}`],
    [`Written for ${roleNames().replica}s`, `${bytes(figure("master_repl_offset"))} in total`],
    ["Kept for replicas", `the last ${bytes(figure("repl_backlog_histlen"))}`]);
  return h("section", { class: "card" }, h("h2", null, "Log and disk"), list(facts));
}

function server() {
  const databases = Object.entries(live.state.info.keyspace ?? {}).map(([name, text]) => {
    const { keys, expires } = parts(text);
    return [`Database ${name.slice(2)}`, `${count(Number(keys), "key")}, ${number(Number(expires))} expire`];
  });
  return h("section", { class: "card" }, h("h2", null, "Server"), list([
    ["Version", `Tern ${field("tern_version")}, compatible with Redis ${field("redis_version")}`],
    ["Runs for", duration(figure("uptime_in_seconds") * 1000)],
    ["Process", field("process_id")],
    ["Port", field("tcp_port")],
    ["Configuration", field("config_file") || "no file"],
    ["Connections so far", number(figure("total_connections_received"))],
    ["Errors so far", number(figure("total_error_replies"))],
    ...databases,
  ], "wide"));
}

const list = (facts, kind = "") =>
  h("dl", { class: `facts ${kind}` }, facts.map(([name, value]) => h("div", null, h("dt", null, name), h("dd", null, value))));
