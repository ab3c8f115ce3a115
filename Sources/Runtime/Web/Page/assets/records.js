// The program's collections as tables, by the command RECORDS. The address has the query, so it can be shared and the Back button works.

import { pairs, runFresh, session, toNumber } from "./api.js";
import { identity, plain } from "./bytes.js";
import { h } from "./dom.js";
import { count, number } from "./format.js";
import { members, named, readable, RecordEditor } from "./record.js";

const pageSize = 25;
const columnsMax = 100;
const problemsMax = 1000;
const operators = ["=", "!=", "<", "<=", ">", ">=", "prefix", "contains"];
/// A filter without an index pauses after so many steps of RECORDS SCAN.
const stepsMax = 20;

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
        page.collection && page.declared && [facts(), filters()],
        page.error && h("p", { class: "bad", role: "alert", key: "error" },
          page.error, " ", h("button", { class: "link", onclick: () => load([]) }, "Try again"))),
      editor?.draw(), problems && problemList(), page.rows && table(),
    ];
  },
};

const go = (next) => (location.hash = address(next));

function address({ name, where, sort, isDescending }) {
  const parts = new URLSearchParams([["in", name], ...where.flatMap(([field, is, value]) => Object.entries({ field, is, value }))]);
  if (sort) parts.set("sort", sort);
  if (isDescending) parts.set("descending", "");
  return `#/records/${parts}`;
}

/// - before: the cursor and the numbers of rows and of examined records after each earlier page
async function load(before) {
  const [asked, mine] = [query, (page = { ...page, isLoading: true, error: null })];
  changed();
  try {
    mine.collections = (await runFresh("RECORDS", "LIST")).map(named);
    asked.name ??= mine.collections[0]?.name;
    mine.collection = mine.collections.find(({ name }) => name === asked.name);
    if (asked.name !== undefined) {
      mine.fields = (await runFresh("RECORDS", "FIELDS", asked.name)).map(named);
      mine.declared = (await runFresh("RECORDS", "COLUMNS", asked.name)).map(named);
      Object.assign(mine, await find(asked, before, mine));
    }
  } catch (error) {
    Object.assign(mine, { rows: null, error: error.message });
  }
  mine.isLoading = false;
  changed();
}

const isIndexed = (property, fields) => fields.some(({ name }) => name === property || name === `${property}.folded`);

async function find({ name, where, sort, isDescending }, before, mine) {
  const scans = where.some(([field, is]) => is === "contains" || !isIndexed(field, mine.fields));
  const words = [name, ...where.flat(), "SKIPUNREADABLE"];
  const options = ["WITHREFERENCES", ...(sort ? ["SORTBY", sort, isDescending ? "DESC" : "ASC"] : [])];
  const rows = [];
  let { cursor: next, examined = 0 } = before.at(-1) ?? {};
  let [steps, unreadable] = [0, 0];
  do {
    const found = named(await runFresh("RECORDS", "SCAN", ...words, ...options, "LIMIT", pageSize - rows.length, ...(next ? ["AFTER", next] : [])));
    rows.push(...pairs(found.records).map(([key, json], index) => ({ key, values: members(json), links: new Map(pairs(found.references[index])) })));
    next = found.next;
    examined += toNumber(found.examined ?? 0);
    unreadable = toNumber(found.unreadable);
  } while (scans && next && rows.length < pageSize && ++steps < stepsMax && page === mine);
  const total = scans ? undefined : toNumber(await runFresh("RECORDS", "COUNT", ...words));
  const others = new Set(rows.flatMap(({ values, links }) => [...(values?.keys() ?? []), ...links.keys()]));
  const declared = mine.declared.filter(({ name, type }) => type !== "Any?" || others.has(name));
  for (const { name, property } of declared) for (const known of [name, property]) others.delete(known);
  const columns = [...declared, ...[...others].sort().map((name) => ({ name, property: name }))];
  return { before, rows, columns, next, total, examined, unreadable };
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
  const { collection: { name, version }, collections, declared } = page;
  const collection = { name, version: toNumber(version), columns: declared, referrers: (id) => referrers(name, id, collections) };
  const mine = (editor = new RecordEditor(key, collection, changed, (isChanged) => {
    if (editor === mine) editor = null;
    if (isChanged) load(page.before ?? []);
    if (isChanged && problems) check();
    changed();
  }));
  changed();
}

/// A link for each reference that leads to a record. An unknown number does not hide its link.
async function referrers(target, id, collections) {
  const links = [];
  for (const { name } of collections) {
    for (const field of (await runFresh("RECORDS", "FIELDS", name)).map(named).filter(({ references }) => references === target)) {
      const where = [[field.name, "=", field.type.includes("?") && /^("*)(nil|null)\1$/.test(id) ? `"${id}"` : id]];
      const total = toNumber(await runFresh("RECORDS", "COUNT", name, ...where[0], "SKIPUNREADABLE").catch(() => null));
      if (total !== 0) links.push({ label: plain(`${name}.${field.name}`), total, href: address({ name, where }) });
    }
  }
  return links;
}

// MARK: drawing

function facts() {
  const { version, stored, indexes } = page.collection;
  return h("div", { class: "about" },
    h("span", null, `Version ${plain(version)}${stored === undefined ? "" : `, stored as ${plain(stored)} until it is final`}`),
    h("span", { class: "tools" }, indexes.length > 0 ? "Indexes" : "No indexes", indexes.map((index) => h("span", { class: "chip" }, index))),
    h("button", { class: "link check", onclick: check }, "Check for problems"),
    session.canWrite && h("button", { class: "add", onclick: () => edit(null) }, "Add a record"));
}

function filters() {
  const others = page.declared.filter(({ property, type }) => type !== "Any?" && !isIndexed(property, page.fields))
    .map(({ property, type }) => ({ name: property, type }));
  const field = [...page.fields, ...others].find(({ name }) => name === draft.field) ?? page.fields[1] ?? page.fields[0];
  const choices = [...(field.cases ?? []), ...(/^\[?Bool\b/.test(field.type) ? ["true", "false"] : []), ...(field.type.includes("?") ? ["nil"] : [])];
  const bound = (name, label, value) => ({ name, "aria-label": label, value, oninput: (event) => {
    draft[name] = event.target.value;
    changed();
  } });
  const options = (values) => values.map((value) => h("option", { key: value, value }, value));
  const submit = (event) => {
    event.preventDefault();
    // The form may not have been drawn since the choice.
    const name = draft.field ?? field.name;
    go({ ...query, where: [...query.where, [draft.operator === "contains" ? name.replace(/\.folded$/, "") : name, draft.operator, draft.value]] });
    draft.value = "";
  };
  return [
    h("form", { class: "query", role: "search", onsubmit: submit },
      h("select", bound("field", "Field", field.name), options(page.fields.map(({ name }) => name)),
        others.length > 0 && h("optgroup", { label: "Without an index" }, options(others.map(({ name }) => name)))),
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
  const { before, rows, next, total, examined, unreadable, isLoading } = page;
  const start = before.reduce((sum, earlier) => sum + earlier.count, 0);
  const known = total ?? (next ? undefined : start + rows.length);
  const range = `${number(start + 1)} to ${number(start + rows.length)}${known === undefined ? "" : ` of ${number(known)}`}`;
  const columns = page.columns.slice(0, columnsMax);
  return h("section", { class: "card records", "aria-label": "Records", "aria-busy": String(isLoading) },
    h("div", { class: "pager" },
      h("button", { disabled: isLoading || before.length === 0, onclick: () => load(before.slice(0, -1)) }, "Previous"),
      h("span", null, rows.length > 0 ? range : `Nothing ${start > 0 ? "more " : ""}matches${next ? " so far" : ""}.`),
      h("button", { class: "next", disabled: isLoading || !next, onclick: () => load([...before, { cursor: next, count: rows.length, examined }]) },
        next && total === undefined && rows.length < pageSize ? "Search on" : "Next"),
      h("button", { disabled: isLoading, onclick: () => load(before) }, "Refresh"),
      total === undefined && h("span", { class: "dim" }, `${count(examined, "record")} searched without an index`),
      unreadable > 0 && h("button", { class: "link bad", onclick: check }, `${count(unreadable, "unreadable key")} left out`),
      page.columns.length > columnsMax && h("span", { class: "dim" }, `The first ${columnsMax} fields`)),
    rows.length > 0 && h("div", { class: "sheet", tabindex: "0" }, h("table", null,
      h("thead", null, h("tr", null, h("th", null, "Key"), columns.map(heading))),
      h("tbody", null, rows.map((row) => h("tr", { key: identity(row.key) }, keyCell(row.key),
        row.values ? columns.map((column) => h("td", null, cell(row, column)))
          : h("td", { class: "dim", colspan: columns.length }, "Too long for the table, or not a JSON object")))))));
}

function heading({ name: label, property: name }) {
  const isSortable = page.fields.some((field) => field.name === name && !field.type.startsWith("["));
  const isSorted = query.sort === name;
  return h("th", { "aria-sort": isSorted ? (query.isDescending ? "descending" : "ascending") : undefined },
    isSortable ? h("a", { title: "Sort", href: address({ ...query, sort: name, isDescending: isSorted && !query.isDescending }) }, plain(label)) : plain(label),
    isSorted && (query.isDescending ? " ↓" : " ↑"));
}

function cell({ values, links }, column) {
  const key = links.get(column.property);
  const target = page.fields.find(({ name }) => name === column.property)?.references;
  if (key && target) {
    return h("a", { class: "cell", href: address({ name: target, where: [["id", "=", key.slice(target.length + 1)]] }) }, plain(key));
  }
  return readable(values.get(column.name), column.type, 300);
}
