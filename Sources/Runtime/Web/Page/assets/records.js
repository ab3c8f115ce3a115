// The program's collections as tables, by the command RECORDS. The address has the query, so it can be shared and the Back button works.

import { pairs, runFresh, session, toNumber } from "./api.js";
import { identity, plain } from "./bytes.js";
import { h } from "./dom.js";
import { count, number } from "./format.js";
import { members, RecordEditor } from "./record.js";

const pageSize = 25;
const columnsMax = 100;
const problemsMax = 1000;
const operators = ["=", "!=", "<", "<=", ">", ">=", "prefix"];

let changed = () => {};
/// { name, where: [[field, operator, value]], sort, isDescending }
let query = null;
/// The query's answers: a new object for each request, so that a late answer is ignored.
let page = {};
/// The condition that is being typed.
let draft = {};
let problems = null;
let editor = null;

export const recordsView = {
  title: "Records",
  open(whenChanged) {
    changed = whenChanged;
    // Another user may have logged in.
    page = {};
    this.rest = undefined;
  },
  route(rest) {
    const parts = new URLSearchParams(rest);
    const where = parts.getAll("field").map((field, index) => [field, parts.getAll("is")[index] ?? "=", parts.getAll("value")[index] ?? ""]);
    query = { name: parts.get("in"), where, sort: parts.get("sort"), isDescending: parts.has("descending") };
    if (query.name !== page.collection?.name) {
      page = { collections: page.collections };
      draft = { operator: "=", value: "" };
    }
    problems = editor = null;
    load([]);
  },
  draw() {
    return [
      h("section", { class: "card", "aria-label": "Collection" },
        h("div", { class: "formats collections" }, page.collections?.map(({ name, records }) =>
          h("button", { key: name, "aria-pressed": String(name === query.name), onclick: () => go({ name, where: [] }) },
            plain(name), " ", h("span", { class: "dim" }, number(toNumber(records)))))),
        page.collections?.length === 0 && h("p", { class: "empty" }, "There is no collection whose keys you may read."),
        !page.collections && page.isLoading && h("p", { class: "empty" }, "Loading…"),
        page.collection && page.fields && [facts(), filters()],
        page.error && h("p", { class: "bad", role: "alert", key: "error" },
          page.error, " ", h("button", { class: "link", onclick: () => load([]) }, "Try again"))),
      editor?.draw(), problems && problemList(), page.rows && table(),
    ];
  },
};

const named = (reply) => Object.fromEntries(pairs(reply));
const go = (next) => (location.hash = address(next));

function address({ name, where, sort, isDescending }) {
  const parts = new URLSearchParams([["in", name], ...where.flatMap(([field, is, value]) => Object.entries({ field, is, value }))]);
  if (sort) parts.set("sort", sort);
  if (isDescending) parts.set("descending", "");
  return `#/records/${parts}`;
}

/// - before: the cursor and the number of rows of each earlier page
async function load(before) {
  const [asked, mine] = [query, (page = { ...page, isLoading: true, error: null })];
  changed();
  try {
    mine.collections = (await runFresh("RECORDS", "LIST")).map(named);
    asked.name ??= mine.collections[0]?.name;
    mine.collection = mine.collections.find(({ name }) => name === asked.name);
    if (asked.name !== undefined) {
      mine.fields = (await runFresh("RECORDS", "FIELDS", asked.name)).map(named);
      Object.assign(mine, await find(asked, before));
    }
  } catch (error) {
    Object.assign(mine, { rows: null, error: error.message });
  }
  mine.isLoading = false;
  changed();
}

async function find({ name, where, sort, isDescending }, before) {
  const words = [name, ...where.flat(), "SKIPUNREADABLE"];
  const options = ["LIMIT", pageSize, "WITHREFERENCES"];
  if (sort) options.push("SORTBY", sort, isDescending ? "DESC" : "ASC");
  if (before.length > 0) options.push("AFTER", before.at(-1).cursor);
  const [found, total] = await Promise.all([runFresh("RECORDS", "FIND", ...words, ...options), runFresh("RECORDS", "COUNT", ...words)]);
  const { records, references, unreadable, next } = named(found);
  const rows = pairs(records).map(([key, json], index) => ({ key, values: members(json), links: new Map(pairs(references[index])) }));
  const names = new Set(rows.flatMap(({ values, links }) => [...(values?.keys() ?? []), ...links.keys()]));
  const columns = [...(names.delete("id") ? ["id"] : []), ...[...names].sort()];
  return { before, rows, columns, next, total: toNumber(total), unreadable: toNumber(unreadable) };
}

async function check() {
  const mine = (problems = {});
  changed();
  try {
    mine.list = (await runFresh("RECORDS", "PROBLEMS", query.name)).map(named);
  } catch (error) {
    mine.error = error.message;
  }
  changed();
}

function edit(key) {
  const mine = (editor = new RecordEditor(key, changed, (isChanged) => {
    if (editor === mine) editor = null;
    if (isChanged) load(page.before ?? []);
    if (isChanged && problems) check();
    changed();
  }));
}

// MARK: drawing

function facts() {
  const { version, stored, indexes } = page.collection;
  return h("div", { class: "about" },
    h("span", null, `Version ${plain(version)}${stored === undefined ? "" : `, stored as ${plain(stored)} until it is final`}`),
    h("span", { class: "tools" }, indexes.length > 0 ? "Indexes" : "No indexes", indexes.map((index) => h("span", { class: "chip" }, index))),
    h("button", { class: "link check", onclick: check }, "Check for problems"));
}

function filters() {
  const field = page.fields.find(({ name }) => name === draft.field) ?? page.fields[1] ?? page.fields[0];
  const choices = [...(field.cases ?? []), ...(/^\[?Bool\b/.test(field.type) ? ["true", "false"] : []), ...(field.type.includes("?") ? ["nil"] : [])];
  const bound = (name, label, value) => ({ name, "aria-label": label, value, oninput: (event) => {
    draft[name] = event.target.value;
    changed();
  } });
  const options = (values) => values.map((value) => h("option", { key: value, value }, value));
  const submit = (event) => {
    event.preventDefault();
    go({ ...query, where: [...query.where, [field.name, draft.operator, draft.value]] });
    draft.value = "";
  };
  return [
    h("form", { class: "query", role: "search", onsubmit: submit },
      h("select", bound("field", "Field", field.name), options(page.fields.map(({ name }) => name))),
      h("select", bound("operator", "Operator", draft.operator), options(operators)),
      h("input", {
        ...bound("value", "Value", draft.value), list: "choices", spellcheck: "false", autocomplete: "off", autocapitalize: "off",
        placeholder: /^\[?Date\b/.test(field.type) ? "2025-03-01 or 2025-03-01 12:30, in UTC" : field.type,
      }),
      h("datalist", { id: "choices" }, options(choices)),
      h("button", { class: "main" }, "Add filter")),
    query.where.length > 0 && h("div", { class: "tools conditions" }, query.where.map((condition, index) =>
      h("button", { title: "Remove this filter", onclick: () => go({ ...query, where: query.where.toSpliced(index, 1) }) },
        h("code", null, plain(condition.join(" "))), " ×"))),
  ];
}

const keyCell = (key) => h("th", { scope: "row" },
  h("button", { class: "cell", title: session.canWrite ? "Edit" : "Show", onclick: () => edit(key) }, plain(key)));

function problemList() {
  const { list, error } = problems;
  const title = !list ? "Problems" : list.length < problemsMax ? count(list.length, "problem") : `The first ${number(problemsMax)} problems`;
  return h("section", { class: "card problems", "aria-label": "Problems" },
    h("h2", null, title),
    !list && h("p", { class: error ? "bad" : "empty" }, error ?? "Checking all records…"),
    list?.length > 0 && h("div", { class: "sheet" }, h("table", null, h("tbody", null,
      list.map(({ key, message }) => h("tr", null, keyCell(key), h("td", null, plain(message))))))));
}

function table() {
  const { before, rows, next, total, unreadable, isLoading } = page;
  const start = before.reduce((sum, earlier) => sum + earlier.count, 0);
  const columns = page.columns.slice(0, columnsMax);
  return h("section", { class: "card records", "aria-label": "Records", "aria-busy": String(isLoading) },
    h("div", { class: "pager" },
      h("button", { disabled: isLoading || start === 0, onclick: () => load(before.slice(0, -1)) }, "Previous"),
      h("span", null, rows.length > 0 ? `${number(start + 1)} to ${number(start + rows.length)} of ${number(total)}` : "Nothing matches."),
      h("button", { class: "next", disabled: isLoading || !next, onclick: () => load([...before, { cursor: next, count: rows.length }]) }, "Next"),
      h("button", { disabled: isLoading, onclick: () => load(before) }, "Refresh"),
      unreadable > 0 && h("button", { class: "link bad", onclick: check }, `${count(unreadable, "unreadable key")} left out`),
      page.columns.length > columnsMax && h("span", { class: "dim" }, `The first ${columnsMax} fields`)),
    rows.length > 0 && h("div", { class: "sheet", tabindex: "0" }, h("table", null,
      h("thead", null, h("tr", null, h("th", null, "Key"), columns.map(heading))),
      h("tbody", null, rows.map((row) => h("tr", { key: identity(row.key) }, keyCell(row.key),
        row.values ? columns.map((column) => h("td", null, cell(row, column)))
          : h("td", { class: "dim", colspan: columns.length }, "Too long for the table, or not a JSON object")))))));
}

function heading(name) {
  const isSortable = page.fields.some((field) => field.name === name && !field.type.startsWith("["));
  const isSorted = query.sort === name;
  return h("th", { "aria-sort": isSorted ? (query.isDescending ? "descending" : "ascending") : undefined },
    isSortable ? h("a", { title: "Sort", href: address({ ...query, sort: name, isDescending: isSorted && !query.isDescending }) }, name) : plain(name),
    isSorted && (query.isDescending ? " ↓" : " ↑"));
}

function cell({ values, links }, column) {
  const [json = "null", key] = [values.get(column), links.get(column)];
  const target = page.fields.find(({ name }) => name === column)?.references;
  if (key && target) {
    return h("a", { class: "cell", href: address({ name: target, where: [["id", "=", key.slice(target.length + 1)]] }) }, plain(key));
  }
  if (json === "null") return h("span", { class: "dim" }, "–");
  const text = json[0] === '"' ? JSON.parse(json) : json;
  return h("span", { class: "cell" }, plain(text.slice(0, 300)), text.length > 300 && "…");
}
