// The value of one key, in parts: 64 KB of a string, or some hundred elements of a collection.

import { batch, checked, pairs, run, session, toNumber } from "./api.js";
import { identity, plain } from "./bytes.js";
import { ask, notify } from "./dialog.js";
import { DocumentView } from "./document.js";
import { h } from "./dom.js";
import { bytes, count, duration, number } from "./format.js";
import { contents } from "./text.js";

const stringPart = 65_536;
const elementsPart = 100;
const documentType = "ReJSON-RL";

/// Replaces a string only if nothing has changed it since it was loaded.
const replaceScript = "if redis.call('GET',KEYS[1])~=ARGV[1] then return 0 end redis.call('SET',KEYS[1],ARGV[2],'KEEPTTL') return 1";

/// The differences between the types of collections. `part` returns the next rows, each as an array of cells, and sets `view.next`.
const collections = {
  hash: {
    length: "HLEN", element: ["field"], columns: ["Field", "Value"],
    part: (view) => view.scan("HSCAN", (reply) => pairs(reply)),
    fields: [{ name: "field", label: "Field" }, { name: "value", label: "Value", kind: "area" }],
    add: (key, { field, value }) => [["HSET", key, field, value]],
    change: (key, [field], value) => [["HSET", key, field, value]],
    remove: (key, [field]) => [["HDEL", key, field]],
  },
  list: {
    length: "LLEN", element: ["element"], columns: ["Index", "Element"],
    part: async (view) => {
      const start = view.rows.length;
      const elements = await view.ask("LRANGE", start, start + elementsPart - 1);
      view.next = start + elements.length < view.length && elements.length > 0;
      return elements.map((element, index) => [String(start + index), element]);
    },
    fields: [{ name: "value", label: "New last element", kind: "area" }],
    add: (key, { value }) => [["RPUSH", key, value]],
    change: (key, [index], value) => [["LSET", key, index, value]],
    // LREM removes by value, so the element gets a unique one first.
    remove: (key, [index]) => {
      const mark = `removed ${crypto.getRandomValues(new Uint32Array(4)).join("-")}`;
      return [["MULTI"], ["LSET", key, index, mark], ["LREM", key, 1, mark], ["EXEC"]];
    },
  },
  set: {
    length: "SCARD", element: ["member"], columns: ["Member"],
    part: (view) => view.scan("SSCAN", (reply) => reply.map((member) => [member])),
    fields: [{ name: "value", label: "Member", kind: "area" }],
    add: (key, { value }) => [["SADD", key, value]],
    remove: (key, [member]) => [["SREM", key, member]],
  },
  zset: {
    length: "ZCARD", element: ["member"], columns: ["Score", "Member"],
    part: async (view) => {
      const score = ([member, value]) => [plain(value), member];
      if (view.filter) return view.scan("ZSCAN", (reply) => pairs(reply).map(score));
      const start = view.rows.length;
      const members = pairs(await view.ask("ZRANGE", start, start + elementsPart - 1, "WITHSCORES"));
      view.next = start + members.length < view.length && members.length > 0;
      return members.map(score);
    },
    fields: [{ name: "score", label: "Score", kind: "number", step: "any", value: "0" }, { name: "value", label: "Member", kind: "area" }],
    add: (key, { score, value }) => [["ZADD", key, score, value]],
    remove: (key, [, member]) => [["ZREM", key, member]],
  },
  stream: {
    length: "XLEN", element: ["entry", "entries"], columns: ["Id", "Entry"],
    part: async (view) => {
      const last = view.rows.at(-1)?.[0];
      const entries = await view.ask("XREVRANGE", last ? `(${last}` : "+", "-", "COUNT", elementsPart);
      view.next = entries.length === elementsPart;
      return entries.map(([id, fields]) => [id, pairs(fields).map(([name, value]) => `${plain(name)}: ${plain(value)}`).join("\n")]);
    },
    remove: (key, [id]) => [["XDEL", key, id]],
  },
};

/// The view of a type: one of the above, or the names and values that the server has a command for.
function kindOf(type) {
  if (type === documentType) return { isDocument: true };
  const summary = session.summaries?.[type];
  return collections[type] ?? (summary && {
    columns: ["Property", "Value"],
    part: async (view) => pairs(await view.ask(summary)).map((cells) => cells.map(plain)),
  });
}

export class ValueView {
  type = null;
  error = null;
  filter = "";
  /// How the user wants to see the string, or the opened row.
  choice = {};

  /// - others: functions to call when the view has changed (`changed`), the key has (`outdate`), and when it is gone (`forget`)
  constructor(db, key, others) {
    Object.assign(this, { db, key, ...others });
    this.load();
  }

  ask(command, ...args) {
    return run(this.db, command, this.key, ...args);
  }

  async load() {
    try {
      const [type, expiry, size, encoding] = await batch(this.db, [
        ["TYPE", this.key], ["PTTL", this.key], ["MEMORY", "USAGE", this.key], ["OBJECT", "ENCODING", this.key],
      ]);
      const name = checked(type).status;
      if (name !== this.type) this.choice = {};
      Object.assign(this, { type: name, size: toNumber(size), encoding: typeof encoding === "string" ? encoding : "", error: null });
      this.expiresAt = toNumber(expiry) >= 0 ? Date.now() + toNumber(expiry) : null;
      if (name === "string") await this.loadString(this.start ?? 0);
      else if (name === documentType) this.document = await new DocumentView(this.db, this.key, this.size, this.changed).load();
      else if (kindOf(name)) await this.loadRows();
    } catch (error) {
      this.error = error.message;
    }
    this.changed();
  }

  async loadString(start) {
    this.length = toNumber(await this.ask("STRLEN"));
    this.start = Math.max(0, Math.min(start, this.length - 1));
    this.text = await this.ask("GETRANGE", this.start, this.start + stringPart - 1);
    this.changed();
  }

  async loadRows() {
    Object.assign(this, { rows: [], cursor: "0", next: false, row: null });
    const { length } = kindOf(this.type);
    this.length = length ? toNumber(await this.ask(length)) : 0;
    await this.more();
  }

  async more() {
    try {
      const mine = this.rows;
      const rows = await kindOf(this.type).part(this);
      if (mine === this.rows) this.rows = [...mine, ...rows];
    } catch (error) {
      notify(error.message, "bad");
    }
    this.changed();
  }

  /// A step of a scan may find nothing, so it takes several, but not for long.
  async scan(command, read) {
    const found = [];
    const end = Date.now() + 500;
    do {
      const match = this.filter ? ["MATCH", /[*?[\\]/.test(this.filter) ? this.filter : `*${this.filter}*`] : [];
      const [cursor, elements] = await this.ask(command, this.cursor, ...match, "COUNT", this.filter ? 1000 : elementsPart);
      found.push(...read(elements));
      this.cursor = plain(cursor);
    } while (this.cursor !== "0" && found.length < elementsPart && Date.now() < end);
    this.next = this.cursor !== "0";
    return found;
  }

  /// Runs commands that change the key.
  async write(commands) {
    try {
      // Also the replies within that of EXEC.
      for (const reply of (await batch(this.db, commands)).flat()) checked(reply);
      notify("Saved.");
      this.outdate(this.key);
      await this.load();
      return true;
    } catch (error) {
      notify(error.message, "bad");
      return false;
    }
  }

  // MARK: drawing

  draw() {
    const kind = kindOf(this.type);
    return h("section", { class: "card value", key: `${this.db} ${identity(this.key)}`, "aria-label": "Value" },
      h("a", { class: "back", href: `#/keys/${this.db}` }, "← All keys"),
      h("h2", { class: "key-name" }, plain(this.key) || "(empty name)"),
      this.error && h("p", { class: "bad", role: "alert" }, this.error),
      this.type === "none" && h("p", { class: "empty" }, "This key does not exist, or has expired."),
      this.type && this.type !== "none" && [
        this.facts(kind),
        this.tools(kind),
        this.type === "string" ? this.text !== undefined && this.string() : kind?.isDocument ? this.document?.draw()
          : kind ? this.rows && this.table(kind)
          : h("p", { class: "empty" }, `There is no view for the type ${this.type}.`),
      ]);
  }

  facts(kind) {
    const left = this.expiresAt === null ? null : this.expiresAt - Date.now();
    return h("div", { class: "about" },
      h("span", { class: `type ${this.type}` }, this.type),
      kind ? kind.element && count(this.length ?? 0, ...kind.element) : bytes(this.length ?? 0),
      h("span", null, `${bytes(this.size)} of memory`),
      h("span", { class: "dim" }, this.encoding),
      h("span", null, left === null ? "does not expire" : left > 0 ? `expires in ${duration(Math.ceil(left / 1000) * 1000)}` : "expired"));
  }

  tools(kind) {
    const hasFilter = ["hash", "set", "zset"].includes(this.type) && (this.length > elementsPart || this.filter);
    const search = (event) => {
      event.preventDefault();
      this.filter = new FormData(event.target).get("filter");
      this.loadRows();
    };
    return h("div", { class: "tools" },
      hasFilter && h("form", { role: "search", onsubmit: search }, h("input", {
        type: "search", name: "filter", placeholder: `Find ${kind.element[0]}s`, "aria-label": "Find", spellcheck: "false",
      })),
      h("button", { onclick: () => this.load() }, "Reload"),
      session.canWrite && [
        kind?.add && h("button", { onclick: () => this.add(kind) }, "Add…"),
        h("button", { onclick: () => this.changeExpiry() }, "Expiry…"),
        h("button", { onclick: () => this.rename() }, "Rename…"),
        h("button", { class: "danger", onclick: () => this.delete() }, "Delete…"),
      ]);
  }

  string() {
    const isWhole = this.length <= stringPart;
    const isAtEnd = this.start + stringPart >= this.length;
    const last = Math.min(this.length, this.start + stringPart) - 1;
    const isEditable = session.canWrite && isWhole && typeof this.text === "string";
    return [
      !isWhole && h("nav", { class: "pager", "aria-label": "Parts of the value" },
        h("button", { disabled: this.start === 0, onclick: () => this.loadString(this.start - stringPart) }, "Previous"),
        h("span", null, `Bytes ${number(this.start)} to ${number(last)} of ${number(this.length)}`),
        h("button", { disabled: isAtEnd, onclick: () => this.loadString(this.start + stringPart) }, "Next"),
        h("button", { disabled: isAtEnd, onclick: () => this.loadString(this.length - stringPart) }, "Last")),
      this.draft === undefined ? contents(this.text, this.choice, this.changed) : this.editor((value) => this.replace(value)),
      isEditable && this.draft === undefined && h("div", { class: "buttons" },
        h("button", { class: "edit", onclick: () => this.edit(this.text) }, "Edit")),
    ];
  }

  edit(text) {
    this.draft = text;
    this.changed();
  }

  editor(save) {
    return h("form", { class: "editor", onsubmit: (event) => {
      event.preventDefault();
      save(this.draft);
    } },
      h("textarea", {
        "aria-label": "New value", rows: 12, spellcheck: "false", value: this.draft, created: (node) => setTimeout(() => node.focus()),
        oninput: (event) => (this.draft = event.target.value),
      }),
      h("div", { class: "buttons" },
        h("button", { class: "main" }, "Save"), h("button", { type: "button", onclick: () => this.edit(undefined) }, "Cancel")));
  }

  async replace(value) {
    try {
      const isSaved = await run(this.db, "EVAL", replaceScript, 1, this.key, this.text, value);
      if (isSaved) this.draft = undefined;
      this.outdate(this.key);
      await this.load();
      if (isSaved) notify("Saved.");
      else notify("Not saved: the value has changed since you opened it. Save again to replace the new value.", "bad");
    } catch (error) {
      notify(error.message, "bad");
    }
  }

  table(kind) {
    return [
      h("table", { class: `elements ${this.type}`, "aria-label": "Elements" },
        h("thead", null, h("tr", null, kind.columns.map((column) => h("th", { key: column }, column)))),
        h("tbody", null, this.rows.map((row, index) => this.line(kind, row, index)))),
      this.rows.length === 0 && h("p", { class: "empty" }, "Nothing matches."),
      this.next && h("button", { onclick: () => this.more() }, `Show more (${number(this.rows.length)} of ${number(this.length)} so far)`),
    ];
  }

  line(kind, row, index) {
    const isOpen = this.row === index;
    const toggle = () => {
      this.row = isOpen ? null : index;
      this.choice = {};
      this.draft = undefined;
      this.changed();
    };
    const value = row.at(-1);
    return [
      h("tr", { key: index, class: isOpen ? "open" : undefined, onclick: (event) => {
        // Text can be selected without opening the row.
        if (!event.target.closest("button") && getSelection().isCollapsed) toggle();
      } }, row.map((cell, column) => h("td", { key: column },
        column === row.length - 1
          ? h("button", { class: "cell", "aria-expanded": String(isOpen), onclick: toggle },
            excerpt(this.type === "stream" ? cell.replaceAll("\n", ", ") : cell))
          : h("span", { class: "cell" }, excerpt(cell))))),
      isOpen && h("tr", { key: `${index}+`, class: "detail" }, h("td", { colspan: String(row.length) },
        this.draft === undefined ? contents(value, this.choice, this.changed) : this.editor(async (text) => {
          if (await this.write(kind.change(this.key, row, text))) this.edit(undefined);
        }),
        session.canWrite && this.draft === undefined && h("div", { class: "buttons" },
          kind.change && typeof value === "string" && h("button", { onclick: () => this.edit(value) }, "Edit"),
          kind.remove && h("button", { class: "danger", onclick: () => this.write(kind.remove(this.key, row)) }, "Remove")))),
    ];
  }

  async add(kind) {
    const answer = await ask({ title: `Add to ${plain(this.key)}`, action: "Add", fields: kind.fields });
    if (answer) await this.write(kind.add(this.key, answer));
  }

  async changeExpiry() {
    const answer = await ask({
      title: "When should the key expire?", action: "Save",
      fields: [{ name: "seconds", label: "Seconds from now; empty: never", kind: "number", min: "1", step: "1" }],
    });
    if (answer) await this.write([answer.seconds ? ["EXPIRE", this.key, answer.seconds] : ["PERSIST", this.key]]);
  }

  async rename() {
    const fields = [{ name: "name", label: "New name", required: true }];
    const answer = await ask({ title: `Rename ${plain(this.key)}`, action: "Rename", fields });
    if (!answer) return;
    try {
      if (!(await run(this.db, "RENAMENX", this.key, answer.name))) throw new Error(`The key ${answer.name} exists already.`);
      this.forget(this.key);
      location.hash = `#/keys/${this.db}/${encodeURIComponent(identity(answer.name))}`;
    } catch (error) {
      notify(error.message, "bad");
    }
  }

  async delete() {
    const isSure = await ask({ title: `Delete ${plain(this.key)}?`, text: "This cannot be undone.", action: "Delete", isDangerous: true });
    if (!isSure) return;
    try {
      await run(this.db, "UNLINK", this.key);
      notify("Deleted.");
      this.forget(this.key);
    } catch (error) {
      notify(error.message, "bad");
    }
  }
}

/// The beginning of a value, for a line of a table.
function excerpt(value) {
  if (value?.cut) return `${plain({ b64: value.b64.slice(0, 200) })}… (${bytes(value.cut)})`;
  const text = typeof value === "string" ? value : value?.b64 ? plain({ b64: value.b64.slice(0, 400) }) : plain(value);
  return text === "" ? "(empty)" : text.length > 300 ? `${plain(text.slice(0, 300))}…` : plain(text);
}
