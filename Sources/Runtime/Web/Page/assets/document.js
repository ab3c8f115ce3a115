// A JSON document as a tree. Each object and array is read when it is opened, a hundred members at a time, so the size of the document does
// not matter. Values stay the text that the node has sent: JSON.parse would round long numbers.

import { batch, checked, run, toNumber } from "./api.js";
import { plain } from "./bytes.js";
import { notify } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, count, number } from "./format.js";
import { contents } from "./text.js";

const membersPart = 100;
const charactersMax = 2000;
/// Documents with less memory can also be shown as text.
const wholeBytesMax = 200_000;
/// So many objects and arrays are open at first.
const openedMax = 12;
const lengths = { object: "JSON.OBJLEN", array: "JSON.ARRLEN" };

/// The only result for a path; RESP3 wraps some once more.
const only = (reply) => [checked(reply)].flat(2)[0];

export class DocumentView {
  choice = {};

  constructor(db, key, size, changed) {
    Object.assign(this, { db, key, isSmall: size <= wholeBytesMax, changed });
  }

  async load() {
    [this.root] = await this.describe([{ path: "$" }]);
    const waiting = [this.root];
    for (let opened = 0; opened < (this.isSmall ? openedMax : 1); ) {
      const node = waiting.shift();
      if (!node) break;
      if (!node.length || (opened > 0 && node.length > 20)) continue;
      node.isOpen = true;
      await this.more(node);
      waiting.push(...node.members);
      opened++;
    }
    return this;
  }

  /// Adds the type, and the length or the value. Leaves out what has been removed meanwhile.
  async describe(nodes) {
    const types = await batch(this.db, nodes.map(({ path }) => ["JSON.TYPE", this.key, path]));
    const found = nodes.map((node, index) => ({ ...node, type: only(types[index]), members: [], next: 0 })).filter((node) => node.type);
    const replies = await batch(this.db, found.map(({ path, type }) => [lengths[type] ?? "JSON.GET", this.key, path]));
    return found.map((node, index) => ({
      ...node, ...(node.type in lengths ? { length: toNumber(only(replies[index])) } : { text: scalar(checked(replies[index])) }),
    }));
  }

  async more(node) {
    if (node.isLoading) return;
    node.isLoading = true;
    try {
      if (node.type === "object") {
        // The names of a huge object end with a count of those that were omitted.
        node.names ??= ((await run(this.db, "JSON.OBJKEYS", this.key, node.path))?.[0] ?? []).filter((name) => typeof name === "string");
      }
      const end = Math.min(node.next + membersPart, node.names?.length ?? node.length);
      const names = Array.from({ length: end - node.next }, (_, index) => node.names?.[node.next + index] ?? node.next + index);
      node.members.push(...(await this.describe(names.map((name) => ({ name, path: `${node.path}[${JSON.stringify(name)}]` })))));
      node.next = end;
    } catch (error) {
      notify(error.message, "bad");
    }
    node.isLoading = false;
    this.changed();
  }

  async showText(isText) {
    try {
      this.text = isText ? await run(this.db, "JSON.GET", this.key) : undefined;
    } catch (error) {
      notify(error.message, "bad");
    }
    this.changed();
  }

  draw() {
    const isText = this.text !== undefined;
    return [
      this.isSmall && h("div", { class: "formats", role: "group", "aria-label": "View" },
        h("button", { "aria-pressed": String(!isText), onclick: () => this.showText(false) }, "Tree"),
        h("button", { "aria-pressed": String(isText), onclick: () => this.showText(true) }, "Whole")),
      isText ? contents(this.text, this.choice, this.changed)
        : this.root && h("ul", { class: "document", "aria-label": "Document" }, this.line(this.root, 0)),
    ];
  }

  line(node, depth) {
    const style = { "--depth": String(depth) };
    const name = h("span", { class: "member" }, node.name === undefined ? "$" : plain(String(node.name).slice(0, 200)) || '""');
    if (!node.length) {
      const text = node.text ?? (node.type === "object" ? "{}" : "[]");
      return h("li", { key: node.path, class: "entry leaf", style, title: node.path }, name, h("code", { class: node.type }, text));
    }
    const toggle = () => {
      node.isOpen = !node.isOpen;
      if (node.next === 0) this.more(node);
      this.changed();
    };
    const inner = { "--depth": String(depth + 1) };
    const left = node.length - node.next;
    return h("li", { key: node.path },
      h("button", { class: "entry folder", "aria-expanded": String(Boolean(node.isOpen)), style, title: node.path, onclick: toggle },
        name, h("span", { class: "dim" }, count(node.length, node.type === "object" ? "member" : "element"))),
      node.isOpen && h("ul", null,
        node.members.map((member) => this.line(member, depth + 1)),
        left > 0 && h("li", { key: "more" }, node.next === node.names?.length
          ? h("p", { class: "entry dim", style: inner }, `and ${number(left)} others`)
          : h("button", { class: "entry more", style: inner, onclick: () => this.more(node) }, `${number(left)} more…`))));
  }
}

/// JSON.GET answers with an array of the one value.
function scalar(reply) {
  if (reply?.cut) return `${plain({ b64: reply.b64.slice(0, charactersMax) }).slice(1)}… (${bytes(reply.cut)})`;
  const text = String(reply).slice(1, -1);
  return text.length > charactersMax ? `${plain(text.slice(0, charactersMax))}… (${count(text.length - 2, "character")})` : plain(text);
}
