// The search indexes of the node, and queries to them.

import { checked, pairs, request, run, toNumber } from "./api.js";
import { fromIdentity, identity, plain } from "./bytes.js";
import { h } from "./dom.js";
import { count, duration, number } from "./format.js";

const pageSize = 20;
const refreshAfter = 2000;
const fieldsMax = 12;

let changed = () => {};
let loadedAt = 0;
/// The names of the indexes; null before the first answer.
let names = null;
let problem = null;
/// The identity of the chosen index, and its FT.INFO.
let chosen = "";
let info = null;
let text = "*";
/// The present page: a new object for each query, so that a late answer is ignored.
let page = null;

export const searchView = {
  title: "Search",
  open(whenChanged) {
    changed = whenChanged;
    loadedAt = 0;
  },
  draw() {
    if (Date.now() - loadedAt > refreshAfter) load();
    if (!names?.length) {
      const note = problem ?? (names ? "There is no index. FT.CREATE makes one." : "Loading…");
      return h("section", { class: "card" }, h("p", { class: problem ? "bad" : "empty" }, note));
    }
    return [h("section", { class: "card", "aria-label": "Query" }, form(), facts()), page && hits()];
  },
};

const fields = (reply) => Object.fromEntries(pairs(reply).map(([name, value]) => [plain(name), value]));
/// Names may come as simple strings.
const nameOf = (reply) => reply?.status ?? reply;

async function load() {
  loadedAt = Date.now();
  try {
    names = (await run(0, "FT._LIST")).map(nameOf);
    if (!names.some((name) => identity(name) === chosen)) choose(names.length > 0 ? identity(names[0]) : "");
    const asked = chosen;
    const reply = asked && (await run(0, "FT.INFO", fromIdentity(asked)));
    if (asked === chosen) info = reply ? fields(reply) : null;
    problem = null;
  } catch (error) {
    problem = error.message;
  }
  changed();
}

function choose(index) {
  chosen = index;
  info = page = null;
}

async function search(query, start) {
  const mine = (page = { ...page, query, isRunning: true });
  changed();
  try {
    const args = ["FT.SEARCH", fromIdentity(chosen), query, "LIMIT", start, pageSize, "DIALECT", 2];
    const { reply, micros } = await request("api/command", { db: 0, args });
    const { total_results: total, results, warning } = fields(checked(reply));
    Object.assign(mine, { start, micros, total: toNumber(total), hits: results.map(fields), error: warning?.map(plain).join(" ") });
  } catch (error) {
    Object.assign(mine, { hits: null, error: error.message });
  }
  mine.isRunning = false;
  changed();
}

// MARK: drawing

function form() {
  const submit = (event) => {
    event.preventDefault();
    search(text.trim() || "*", 0);
  };
  return h("form", { class: "query", role: "search", onsubmit: submit },
    h("select", { "aria-label": "Index", value: chosen, onchange: (event) => {
      choose(event.target.value);
      load();
    } }, names.map((name) => h("option", { key: identity(name), value: identity(name) }, plain(name)))),
    h("input", {
      type: "search", placeholder: "Words, @tag:{value}, @number:[1 10], or *", "aria-label": "Query", spellcheck: "false",
      autocomplete: "off", autocapitalize: "off", value: text, oninput: (event) => (text = event.target.value),
    }),
    h("button", { class: "main" }, "Search"));
}

function facts() {
  if (problem || !info) return problem && h("p", { class: "bad", role: "alert" }, problem);
  const failures = toNumber(info.hash_indexing_failures ?? 0);
  const share = toNumber(info.percent_indexed ?? 1);
  return [
    h("div", { class: "about" },
      h("span", null, count(toNumber(info.num_docs), "document")),
      failures > 0 && h("span", { class: "bad" }, `${number(failures)} could not be indexed`),
      (info.attributes ?? []).map(fields).map(({ attribute, type }) => h("span", { class: "chip" }, `@${plain(attribute)} ${plain(type)}`))),
    toNumber(info.indexing ?? 0) > 0 && h("div", { class: "progress" },
      h("progress", { max: "1", value: share, "aria-label": "Keys indexed" }),
      h("span", null, `The index is being built: ${number(share * 100)} %`)),
  ];
}

function hits() {
  const { query, start, total, hits, error, isRunning } = page;
  return h("section", { class: "card", "aria-label": "Results", "aria-busy": String(isRunning) },
    error && h("p", { class: "bad", role: "alert" }, error),
    !hits && isRunning && h("p", { class: "empty" }, "Searching…"),
    hits && [
      h("nav", { class: "pager", "aria-label": "Pages" },
        h("button", { disabled: isRunning || start === 0, onclick: () => search(query, Math.max(0, start - pageSize)) }, "Previous"),
        h("span", null, hits.length > 0 ? `${number(start + 1)} to ${number(start + hits.length)} of ${number(total)}` : "Nothing matches."),
        h("button", { disabled: isRunning || start + pageSize >= total, onclick: () => search(query, start + pageSize) }, "Next"),
        h("span", { class: "dim" }, duration(page.micros / 1000))),
      h("table", { class: "hits" }, h("tbody", null, hits.filter((hit) => hit.id !== undefined).map(hit))),
    ]);
}

function hit({ id, extra_attributes: values }) {
  const excerpt = (value) => plain(typeof value === "string" ? value.slice(0, 400) : value?.b64 ? { b64: value.b64.slice(0, 40), cut: 1 } : value);
  const shown = pairs(values).slice(0, fieldsMax).map(([name, value]) => (name === "$" ? "" : `${excerpt(name)}: `) + excerpt(value));
  return h("tr", { key: identity(id) },
    h("th", { scope: "row" }, h("a", { class: "cell", href: `#/keys/0/${encodeURIComponent(identity(id))}` }, plain(id))),
    h("td", null, h("span", { class: "cell" }, shown.join(", "))));
}
