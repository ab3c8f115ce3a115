// One record: its fields, and its editor. Both keep the JSON as text, because JavaScript's numbers would round large integers.

import { pairs, runFresh, session, toNumber } from "./api.js";
import { fromBytes, identity, plain, toBytes } from "./bytes.js";
import { ask, notify } from "./dialog.js";
import { h } from "./dom.js";
import { count, moment, number } from "./format.js";
import { contents, indented, tokensOf } from "./text.js";

export const named = (reply) => Object.fromEntries(pairs(reply));

/// The JSON text of each field of an object, by name; null for any other value.
export function members(json) {
  const tokens = typeof json === "string" && tokensOf(json);
  if (tokens?.[0] !== "{") return null;
  const found = new Map();
  let [depth, start] = [0, 1];
  tokens.forEach((token, index) => {
    if (depth === 1 && index > start && (token === "," || token === "}")) {
      found.set(JSON.parse(tokens[start]), tokens.slice(start + 2, index).join(""));
      start = index + 1;
    }
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
  });
  return found;
}

/// A field's JSON as people read it.
export function readable(json = "null", type = "", lengthMax = Infinity) {
  if (json === "null") return h("span", { class: "dim" }, "–");
  const text = json[0] === '"' ? JSON.parse(json) : json;
  if (/^Date\??$/.test(type) && moment(text)) return h("time", { class: "cell", datetime: text, title: text }, moment(text));
  return h("span", { class: "cell" }, text.slice(0, lengthMax).split(/\r?\n/).map(plain).join("\n"), text.length > lengthMax && "…");
}

const objectOf = (fields) => `{${fields.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join()}}`;

/// [[name, JSON]] in the declared order, and then the fields that the type does not know.
function ordered(values, columns) {
  const names = new Set([...columns.map(({ name }) => name), ...values.keys()]);
  return [...names].filter((name) => values.has(name)).map((name) => [name, values.get(name)]);
}

function blank({ type }) {
  if (type.endsWith("?")) return null;
  if (type.startsWith("[")) return [];
  if (/^(U?Int\d*|Double|Float|Decimal)$/.test(type)) return 0;
  return type === "Bool" ? false : type === "Date" ? new Date().toISOString().replace(/\.\d+/, "") : "";
}

/// Writes by the rules of the record's type, and only if the key still has the value that the user has seen.
export class RecordEditor {
  /// - key: null for a new record
  /// - collection: { name, version, columns, referrers(id) }
  /// - close: is told whether the record was changed
  constructor(key, collection, changed, close) {
    Object.assign(this, { key, collection, changed, close, format: {} });
    if (key === null) {
      const fields = collection.columns.filter(({ missing, type }) => (missing === "refused" || missing === "nil") && type !== "Any?")
        .map((column) => [column.name, JSON.stringify(blank(column))]);
      this.draft = indented(objectOf(collection.version > 1 ? [...fields, ["tern:version", collection.version]] : fields));
      return;
    }
    this.id = fromBytes(toBytes(key).slice(toBytes(collection.name).length + 1));
    this.attempt(async () => {
      this.begin(await runFresh("GET", key));
      if (this.stored === null) this.error = "The record no longer exists.";
      this.referrers = await collection.referrers(this.id);
    });
  }

  begin(stored) {
    const values = members(stored);
    this.stored = stored;
    this.fields = values && ordered(values, this.collection.columns);
    this.draft = session.canWrite && typeof stored === "string" ? indented(values ? objectOf(this.fields) : stored) : undefined;
    this.newer = this.error = null;
    this.changed();
  }

  async attempt(work) {
    this.isBusy = true;
    this.error = null;
    this.changed();
    await work().catch((error) => (this.error = error.message));
    this.isBusy = false;
    this.changed();
  }

  async write(done, subcommand, ...words) {
    if (toNumber(await runFresh("RECORDS", subcommand, this.collection.name, this.id, ...words)) > 0) {
      notify(done);
      return this.close(true);
    }
    this.newer = await runFresh("GET", this.key);
    this.error = `Nothing was written: the record has been ${this.newer === null ? "deleted" : "changed"} since you opened it.`;
  }

  save(expected) {
    this.attempt(async () => {
      // For its error, which has the position.
      JSON.parse(this.draft);
      const json = tokensOf(this.draft).join("");
      if (this.key !== null) return this.write("Saved.", "UPDATE", json, "IFEQ", expected);
      const [key] = await runFresh("RECORDS", "INSERT", this.collection.name, json);
      notify(`Added ${plain(key)}.`);
      this.close(true);
    });
  }

  remove() {
    this.attempt(async () => {
      const groups = ((await runFresh("RECORDS", "PREVIEW", this.collection.name, this.id)) ?? []).map(named);
      const list = (wanted) => groups.filter(({ rule }) => rule === wanted).map(({ collection, keys, ...group }) =>
        `${count(toNumber(group.count), "record")} of ${plain(collection)} (${keys.map(plain).join(", ")}${toNumber(group.count) > keys.length ? ", …" : ""})`);
      if (list("restrict").length > 0) throw new Error(`It cannot be deleted. First delete or change ${list("restrict").join(" and ")}.`);
      const items = [...list("cascade").map((group) => `Deletes ${group}`), ...list("setNull").map((group) => `Clears a reference in ${group}`)];
      const text = items.length > 0 ? "This also affects the records that refer to it:" : "No record has a declared reference to it.";
      if (await ask({ title: `Delete ${plain(this.key)}?`, text, items, action: "Delete", isDangerous: true })) {
        await this.write("Deleted.", "DELETE", "IFEQ", this.stored);
      }
    });
  }

  draw() {
    const { key, stored, fields, draft, newer, error, referrers, collection: { name, columns } } = this;
    const button = (label, kind, onclick) => h("button", { class: kind, disabled: this.isBusy, onclick }, label);
    const hints = { generated: ", generated if left out", default: ", has a default" };
    const facts = key === null ? columns.map((column) => [column.name, column.type + (hints[column.missing] ?? "")])
      : fields?.map(([field, json]) => [field, readable(json, columns.find((column) => column.name === field)?.type)]);
    return h("section", { class: "card editor", key: identity(key ?? ""), "aria-label": "Record", created: (card) => setTimeout(() => card.scrollIntoView({ block: "nearest" })) },
      h("div", { class: "title" },
        h("h2", { class: "key-name" }, key === null ? `New ${plain(name)}` : plain(key)),
        key !== null && h("a", { href: `#/keys/0/${encodeURIComponent(identity(key))}` }, "Open in Keys"),
        button("Close", "close", () => this.close(false))),
      referrers?.length > 0 && h("p", { class: "referrers" }, h("span", { class: "dim" }, "Referred to by"),
        referrers.map(({ label, total, href }) => h("a", { href }, `${label} (${number(total)})`))),
      h("div", { class: "sides" },
        facts && h("dl", null, facts.map(([field, value]) => [h("dt", null, plain(field)), h("dd", null, value)])),
        draft === undefined ? stored && h("div", null, contents(stored, this.format, this.changed)) : h("textarea", {
          "aria-label": "JSON", rows: Math.min(24, draft.split("\n").length + 1), spellcheck: "false", value: draft,
          oninput: (event) => (this.draft = event.target.value),
        })),
      error && h("p", { class: "bad", role: "alert" }, error),
      error?.startsWith("READONLY") && h("p", null, "Edit it in the leader's console, or set tern-forward yes on all members."),
      newer && contents(newer, this.format, this.changed),
      draft !== undefined && h("div", { class: "buttons" }, newer
        ? [button("Edit the new version", "main", () => this.begin(newer)), button("Overwrite it", "danger overwrite", () => this.save(newer))]
        : [button("Save", "main save", () => this.save(stored)), key !== null && button("Delete…", "danger delete", () => this.remove())]));
  }
}
