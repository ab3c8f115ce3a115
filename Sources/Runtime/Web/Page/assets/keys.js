// The tree of keys, and the value of one of them.
//
// Keys are found by SCAN in small steps, so that ten million of them neither slow the node down nor fill the page's memory. The page shows
// how far it has got, and pauses after some thousands of keys.

import { batch, checked, request, run, session, toNumber } from "./api.js";
import { fromIdentity, identity, plain } from "./bytes.js";
import { ask, notify } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, count, duration, number, parts } from "./format.js";
import { field, live, roleNames } from "./live.js";
import { KeyTree } from "./tree.js";
import { ValueView } from "./value.js";

const pauseAfter = 3000;
const shownMax = 200;
const detailsMax = 120;
export const types = ["string", "hash", "list", "set", "zset", "stream"];

const tree = new KeyTree();
const search = { db: 0, text: "", type: "" };
/// The present scan: a new object for each one, so that an old one notices that it is out of date.
let scan = null;
let value = null;
let changed = () => {};
/// Folders that the user has opened (true) or closed, by path.
const opened = new Map();
/// How many entries of a folder are shown.
const shown = new Map();
/// Type, expiry and size of keys on the screen.
const details = new Map();
let missing = [];

export const keysView = {
  title: "Keys",
  open(whenChanged) {
    changed = whenChanged;
    if (!scan) begin();
    value?.load();
  },
  /// `address` is the rest of the page's address: database and key.
  route(address) {
    const [db, ...id] = address.split("/").map(decodeURIComponent);
    if (/^\d+$/.test(db) && Number(db) !== search.db) {
      search.db = Number(db);
      begin();
    }
    if (id.length === 0) value = null;
    else value = new ValueView(search.db, fromIdentity(id.join("/")), { changed, outdate, forget });
  },
  draw,
};

const addressOf = (key) => `#/keys/${search.db}/${encodeURIComponent(identity(key))}`;
const total = () => Number(parts(live.state.info.keyspace?.[`db${search.db}`]).keys ?? 0);

/// After a change of the key.
function outdate(key) {
  details.delete(identity(key));
}

function forget(key) {
  tree.remove(identity(key));
  location.hash = `#/keys/${search.db}`;
}

// MARK: scanning

function begin() {
  tree.clear();
  details.clear();
  scan = { ...search, cursor: "0", looked: 0, found: 0, isRunning: false, isComplete: false };
  lookUp(search.text);
  proceed();
}

/// A whole name needs no scan.
async function lookUp(name) {
  const mine = scan;
  if (!name || /[*?[\\]/.test(name)) return;
  const isThere = await run(search.db, "EXISTS", name).catch(() => 0);
  if (!isThere || scan !== mine) return;
  tree.add(name);
  changed();
}

async function proceed() {
  const mine = scan;
  if (mine.isRunning || mine.isComplete) return;
  Object.assign(mine, { isRunning: true, error: null, goal: mine.found + pauseAfter });
  const { db, text, type } = mine;
  const match = /[*?[\\]/.test(text) ? text : text ? `*${text}*` : undefined;
  try {
    while (scan === mine && !mine.isComplete && mine.found < mine.goal) {
      if (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
      const answer = await request("api/scan", { db, cursor: mine.cursor, match, type: type || undefined, want: 500 });
      if (scan !== mine) return;
      for (const key of answer.keys) tree.add(key);
      mine.cursor = answer.cursor;
      mine.looked += answer.looked;
      mine.found += answer.keys.length;
      mine.isComplete = answer.cursor === "0";
      changed();
    }
  } catch (error) {
    mine.error = error.message;
  }
  mine.isRunning = false;
  changed();
}

/// Asks for the types, sizes and expiries of keys that have come into view.
async function describe(keys) {
  for (const key of keys) details.set(identity(key), {});
  const commands = keys.flatMap((key) => [["TYPE", key], ["PTTL", key], ["MEMORY", "USAGE", key]]);
  const replies = await batch(search.db, commands).catch(() => []);
  keys.forEach((key, index) => {
    const [type, expiry, size] = replies.slice(index * 3);
    if (type?.status) details.set(identity(key), { type: type.status, expiry: toNumber(expiry), size: toNumber(size) });
  });
  changed();
}

// MARK: drawing

function draw() {
  missing = [];
  const view = h("div", { class: value ? "keys chosen" : "keys" },
    h("section", { class: "card browser", "aria-label": "Keys" }, filters(), progress(),
      field("role") === "slave" && h("p", { class: "dim" }, `This node is a ${roleNames().replica}, so its data can be a moment old.`),
      h("ul", { class: "tree", onkeydown: move }, entries(tree.root, 0)),
      tree.root.count === 0 && scan.isComplete && h("p", { class: "empty" },
        scan.text || scan.type ? "No key matches." : "This database is empty.")),
    value ? value.draw() : h("section", { class: "card value none" }, h("p", { class: "empty" }, "Select a key to see its value.")));
  if (missing.length > 0) {
    const keys = missing.slice(0, detailsMax);
    setTimeout(() => describe(keys.filter((key) => !details.has(identity(key)))));
  }
  return view;
}

function filters() {
  const databases = new Set([0, search.db, ...Object.keys(live.state.info.keyspace ?? {}).map((name) => Number(name.slice(2)))]);
  const submit = (event) => {
    event.preventDefault();
    begin();
  };
  return h("form", { class: "filters", role: "search", onsubmit: submit },
    h("input", {
      type: "search", placeholder: "Name or pattern, as user:*", "aria-label": "Name or pattern", spellcheck: "false", autocomplete: "off",
      autocapitalize: "off", value: search.text,
      oninput: (event) => {
        search.text = event.target.value;
        if (!search.text) begin();
      },
    }),
    h("button", { class: "main" }, "Find"),
    h("select", { "aria-label": "Type", value: search.type, onchange: (event) => {
      search.type = event.target.value;
      begin();
    } }, h("option", { value: "" }, "All types"),
      [...types, ...Object.keys(session.summaries ?? {})].map((type) => h("option", { value: type }, type))),
    databases.size > 1 && h("select", { "aria-label": "Database", value: String(search.db), onchange: (event) => {
      location.hash = `#/keys/${event.target.value}`;
    } }, [...databases].sort((a, b) => a - b).map((db) => h("option", { key: db, value: String(db) }, `Database ${db}`))),
    session.canWrite && h("button", { type: "button", onclick: create }, "New…"));
}

function progress() {
  const all = total();
  const looked = Math.min(scan.looked, all);
  const isFiltered = scan.text || scan.type;
  const found = count(tree.root.count, "key");
  if (scan.isComplete) return h("p", { class: "progress" }, isFiltered ? `${found} of ${number(all)}` : found);
  return h("div", { class: "progress" },
    h("progress", { max: String(all || 1), value: looked, "aria-label": "Keys looked at" }),
    scan.error ? h("span", { class: "bad", role: "alert" }, scan.error)
      : h("span", null, `${found}, ${number(looked)} of ${number(all)} looked at`),
    scan.isRunning ? h("button", { type: "button", onclick: () => (scan.goal = 0) }, "Stop")
      : h("button", { type: "button", onclick: proceed }, "Go on"));
}

function entries(folder, depth) {
  folder.sort();
  const limit = shown.get(folder.path) ?? shownMax;
  const folders = [...folder.folders.values()];
  const keys = folder.keys.slice(0, Math.max(0, limit - folders.length));
  const hidden = folders.length + folder.keys.length - Math.min(limit, folders.length) - keys.length;
  return [
    folders.slice(0, limit).map((inner) => branch(inner, depth)),
    keys.map((entry) => leaf(entry, depth)),
    hidden > 0 && h("li", { key: "more" }, h("button", { class: "entry more", style: { "--depth": String(depth) }, onclick: () => {
      shown.set(folder.path, limit + 500);
      changed();
    } }, `${number(hidden)} more…`)),
    folder.unlisted > 0 && h("li", { key: "unlisted" },
      h("p", { class: "entry dim", style: { "--depth": String(depth) } },
        `and ${number(folder.unlisted)} others: search for a longer name`)),
  ];
}

function branch(folder, depth) {
  let inner = folder.sort();
  let name = folder.name;
  // A folder with nothing but one folder is shown together with it.
  while (inner.keys.length === 0 && inner.unlisted === 0 && inner.folders.size === 1) {
    inner = [...inner.folders.values()][0].sort();
    name += inner.name;
  }
  const isOpen = opened.get(folder.path) ?? tree.root.count <= (scan.text ? 150 : 40);
  return h("li", { key: `f${folder.name}` },
    h("button", { class: "entry folder", "aria-expanded": String(isOpen), style: { "--depth": String(depth) }, onclick: () => {
      opened.set(folder.path, !isOpen);
      changed();
    } }, h("span", { class: "name" }, name), h("span", { class: "dim" }, number(folder.count) + (scan.isComplete ? "" : "+"))),
    isOpen && h("ul", null, entries(inner, depth + 1)));
}

function leaf({ key, id, name }, depth) {
  const detail = details.get(id);
  if (!detail) missing.push(key);
  return h("li", { key: id },
    h("a", {
      class: "entry key", href: addressOf(key), "aria-current": value && identity(value.key) === id ? "true" : undefined,
      style: { "--depth": String(depth) },
    },
      h("span", { class: `type ${detail?.type ?? ""}`, title: detail?.type }, detail?.type ?? ""),
      h("span", { class: "name" }, name || "(empty name)"),
      detail?.expiry > 0 && h("span", { class: "expiry", title: "until it expires" }, duration(detail.expiry).split(" ", 2).join(" ")),
      detail?.size > 0 && h("span", { class: "size" }, bytes(detail.size))));
}

/// Arrow keys go through the tree, and open and close folders.
function move(event) {
  const all = [...event.currentTarget.querySelectorAll(".entry:not(p)")];
  const index = all.indexOf(document.activeElement);
  if (index < 0) return;
  const isOpen = all[index].getAttribute("aria-expanded");
  if (event.key === "ArrowDown") all[index + 1]?.focus();
  else if (event.key === "ArrowUp") all[index - 1]?.focus();
  else if (event.key === "ArrowRight" && isOpen === "false") all[index].click();
  else if (event.key === "ArrowLeft" && isOpen === "true") all[index].click();
  else return;
  event.preventDefault();
}

// MARK: writing

async function create() {
  const answer = await ask({
    title: "New key", action: "Create", fields: [
      { name: "key", label: "Name", required: true },
      { name: "type", label: "Type", kind: types.slice(0, 5) },
      { name: "field", label: "Field of a hash, or score in a zset" },
      { name: "value", label: "Value, or first element", kind: "area" },
    ],
  });
  if (!answer) return;
  const { key, type, field, value } = answer;
  const commands = {
    string: ["SET", key, value, "NX"], hash: ["HSET", key, field, value], list: ["RPUSH", key, value], set: ["SADD", key, value],
    zset: ["ZADD", key, field || "0", value],
  };
  try {
    const [exists, reply] = [await run(search.db, "EXISTS", key), commands[type]];
    if (exists) throw new Error(`The key ${plain(key)} exists already.`);
    checked(await run(search.db, ...reply));
    tree.add(key);
    location.hash = addressOf(key);
    changed();
  } catch (error) {
    notify(error.message, "bad");
  }
}
