// One record: its fields, and its editor. Both keep the JSON as text, because JavaScript's numbers would round large integers.

import { runFresh, session } from "./api.js";
import { identity, plain } from "./bytes.js";
import { ask, notify } from "./dialog.js";
import { h } from "./dom.js";
import { contents, indented, tokensOf } from "./text.js";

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

/// Writes only if the key still has the value that the user has seen.
export class RecordEditor {
  /// - close: is told whether the record was changed
  constructor(key, changed, close) {
    Object.assign(this, { key, changed, close, format: {} });
    this.attempt(async () => {
      this.begin(await runFresh("GET", key));
      if (this.stored === null) this.error = "The record no longer exists.";
    });
  }

  begin(stored) {
    this.stored = stored;
    this.draft = session.canWrite && typeof stored === "string" ? indented(stored) : undefined;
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

  async write(done, ...command) {
    if (await runFresh(...command)) {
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
      // The node would accept it as a key that is not a record, which would then vanish from all queries.
      if (!/^\s*[{[]/.test(this.draft)) throw new Error("A record must be a JSON object.");
      await this.write("Saved.", "SET", this.key, tokensOf(this.draft).join(""), "IFEQ", expected, "KEEPTTL");
    });
  }

  async remove() {
    const question = { title: `Delete ${plain(this.key)}?`, text: "Records that refer to it stay as they are.", action: "Delete" };
    if (await ask({ ...question, isDangerous: true })) this.attempt(() => this.write("Deleted.", "DELIFEQ", this.key, this.stored));
  }

  draw() {
    const { key, stored, draft, newer, error } = this;
    const button = (label, kind, onclick) => h("button", { class: kind, disabled: this.isBusy, onclick }, label);
    return h("section", { class: "card editor", key: identity(key), "aria-label": "Record", created: (card) => setTimeout(() => card.scrollIntoView({ block: "nearest" })) },
      h("div", { class: "title" },
        h("h2", { class: "key-name" }, plain(key)),
        h("a", { href: `#/keys/0/${encodeURIComponent(identity(key))}` }, "Open in Keys"),
        button("Close", "close", () => this.close(false))),
      draft === undefined ? stored && contents(stored, this.format, this.changed) : h("textarea", {
        "aria-label": "JSON", rows: Math.min(24, draft.split("\n").length + 1), spellcheck: "false", value: draft,
        oninput: (event) => (this.draft = event.target.value),
      }),
      error && h("p", { class: "bad", role: "alert" }, error),
      error?.startsWith("READONLY") && h("p", null, "Edit it in the leader's console, or set tern-forward yes on all members."),
      newer && contents(newer, this.format, this.changed),
      draft !== undefined && h("div", { class: "buttons" }, newer
        ? [button("Edit the new version", "main", () => this.begin(newer)), button("Overwrite it", "danger overwrite", () => this.save(newer))]
        : [button("Save", "main save", () => this.save(stored)), button("Delete…", "danger delete", () => this.remove())]));
  }
}
