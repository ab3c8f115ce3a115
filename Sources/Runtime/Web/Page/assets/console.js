// Commands, as in redis-cli.

import { Failure, request, session } from "./api.js";
import { plain, words } from "./bytes.js";
import { ask } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, duration, number } from "./format.js";
import { commandDocument, commandNames } from "./syntax.js";

const linesMax = 200;
const suggestionsMax = 8;
const drastic = /^(flushall|flushdb|shutdown|debug|swapdb|replicaof|slaveof|config rewrite)\b/i;

let changed = () => {};
let names = [];
/// `{id, line, db, reply | error, micros}`, the latest last.
const entries = [];
const earlier = [];
let recalled = null;
let text = "";
let chosen = 0;
/// Whether the user has selected a suggestion, which Enter then takes.
let isChosen = false;
let isClosed = false;
let hint = null;
let db = 0;
let target = session.kind;
let isRunning = false;

export const consoleView = {
  title: "Console",
  async open(whenChanged) {
    changed = whenChanged;
    names = await commandNames();
    changed();
  },
  draw() {
    const suggestions = suggest();
    return h("section", { class: "card console" },
      h("div", { class: "output", role: "log", tabindex: "0", "aria-label": "Replies", created: (node) => (output = node) },
        entries.length === 0 && h("p", { class: "empty" },
          !session.canWrite && "This page is read-only. ", "Type a command, such as ", h("code", null, "INFO server"),
          ". Tab completes it, ↑ recalls earlier ones."),
        entries.map(entry)),
      h("form", { class: "prompt", onsubmit: submit },
        suggestions.length > 0 && h("ul", { class: "suggestions", role: "listbox", id: "suggestions" },
          suggestions.map((name, index) => h("li", {
            key: name, id: `suggestion-${index}`, role: "option", "aria-selected": String(index === chosen), onclick: () => accept(name),
          }, name))),
        h("label", { for: "command" }, db > 0 ? `${db}>` : ">"),
        h("input", {
          id: "command", value: text, autocomplete: "off", autocapitalize: "off", spellcheck: "false", role: "combobox",
          "aria-label": "Command",
          "aria-expanded": String(suggestions.length > 0), "aria-controls": "suggestions",
          "aria-activedescendant": suggestions.length > 0 ? `suggestion-${chosen}` : undefined,
          oninput: (event) => write(event.target.value), onkeydown: press,
          // On a phone, the keyboard would cover half of the page.
          created: (node) => matchMedia("(pointer: fine)").matches && setTimeout(() => node.focus()),
        }),
        h("button", { class: "main", disabled: isRunning }, isRunning ? "Running…" : "Run"),
        session.hasSentinel && h("select", { "aria-label": "Send to", value: target, onchange: (event) => (target = event.target.value) },
          h("option", { value: "server" }, "to the node"), h("option", { value: "sentinel" }, "to its sentinel"))),
      h("p", { class: "hint", "aria-live": "polite" },
        hint && [h("code", null, hint.syntax), " ", h("span", { class: "dim" }, hint.summary)]));
  },
};

let output = null;

// MARK: completion

function suggest() {
  const start = text.trimStart().toUpperCase();
  if (isClosed || !start) return [];
  // After a whole name only its subcommands.
  const beginning = names.includes(start) ? `${start} ` : start;
  return names.filter((name) => name.startsWith(beginning)).slice(0, suggestionsMax);
}

function write(value) {
  text = value;
  chosen = 0;
  isChosen = false;
  isClosed = false;
  describe();
  changed();
}

function accept(name) {
  write(`${name} `);
  document.getElementById("command").focus();
}

async function describe() {
  const upper = `${text.trimStart().toUpperCase()} `;
  const name = names.findLast((name) => upper.startsWith(`${name} `));
  const found = name ? await commandDocument(name) : null;
  if (found === hint || !upper.startsWith(name ?? "")) return;
  hint = found;
  changed();
}

function press(event) {
  const suggestions = suggest();
  const isTaken = event.key === "Tab" ? !event.shiftKey : event.key === "Enter" && isChosen;
  if (isTaken && suggestions.length > 0) {
    accept(suggestions[chosen]);
  } else if (event.key === "Escape" && suggestions.length > 0) {
    isClosed = true;
    changed();
  } else if (event.key === "ArrowUp" || event.key === "ArrowDown") {
    const step = event.key === "ArrowUp" ? -1 : 1;
    if (suggestions.length > 1 && recalled === null) {
      if (isChosen || step < 0) chosen = (chosen + step + suggestions.length) % suggestions.length;
      isChosen = true;
      changed();
    } else {
      recall(step);
    }
  } else {
    return;
  }
  event.preventDefault();
}

function recall(step) {
  const index = Math.max(0, Math.min(earlier.length, (recalled ?? earlier.length) + step));
  write(earlier[index] ?? "");
  recalled = index < earlier.length ? index : null;
  isClosed = true;
  changed();
}

// MARK: running

async function submit(event) {
  event.preventDefault();
  const line = text.trim();
  if (!line || isRunning) return;
  if (earlier.at(-1) !== line) earlier.push(line);
  recalled = null;
  text = "";
  hint = null;
  if (/^clear$/i.test(line)) {
    entries.length = 0;
    return changed();
  }
  if (session.canWrite && drastic.test(line)) {
    const isSure = await ask({ title: "Run this command?", text: line, action: "Run", isDangerous: true });
    if (!isSure) return changed();
  }
  isRunning = true;
  changed();
  const result = { id: (entries.at(-1)?.id ?? 0) + 1, line, db };
  try {
    const args = words(line);
    const selected = /^select$/i.test(args[0]) && /^\d+$/.test(args[1]) ? Number(args[1]) : null;
    const answer = await request("api/command", { db, args, ...(session.hasSentinel && target === "sentinel" && { to: "sentinel" }) });
    Object.assign(result, answer);
    // Each command has a connection of its own.
    if (selected !== null && answer.reply?.status === "OK") db = selected;
  } catch (error) {
    result.reply = { [error instanceof Failure && error.status === 0 ? "refused" : "error"]: error.message };
  }
  isRunning = false;
  // Drawn once, since a reply can be long.
  result.shown = h("div", { class: "reply" }, readable(result.reply));
  entries.push(result);
  if (entries.length > linesMax) entries.shift();
  changed();
  requestAnimationFrame(() => requestAnimationFrame(() => output?.scrollTo(0, output.scrollHeight)));
}

const entry = ({ id, line, db, micros, shown }) => h("div", { key: id, class: "exchange" },
  h("p", { class: "command" }, h("span", { class: "dim" }, db > 0 ? `${db}> ` : "> "), line,
    micros !== undefined && h("span", { class: "dim took" }, duration(micros / 1000))),
  shown);

const omission = (tag, { omitted }) => h(tag, { class: "dim" }, `${number(omitted)} more are left out`);

function readable(reply, isInner) {
  if (reply === null) return h("span", { class: "dim" }, "nil");
  if (typeof reply === "string") return h("span", { class: "string" }, isInner && reply === "" ? '""' : isInner ? plain(reply) : reply);
  if (typeof reply !== "object") return h("span", { class: "number" }, String(reply));
  if (Array.isArray(reply)) {
    if (reply.length === 0) return h("span", { class: "dim" }, "empty");
    return h("ol", null, reply.map((item) => (item?.omitted ? omission("li", item) : h("li", null, readable(item, true)))));
  }
  if (reply.map) {
    return h("dl", null, reply.map.map((pair) => (pair.omitted ? omission("div", pair)
      : h("div", null, h("dt", null, readable(pair[0], true)), h("dd", null, readable(pair[1], true))))));
  }
  if (reply.error ?? reply.refused) return h("span", { class: "bad" }, plain(reply));
  if (reply.cut) return [plain(reply), h("span", { class: "dim" }, ` (the beginning of ${bytes(reply.cut)})`)];
  return h("span", { class: reply.status ? "status" : reply.b64 ? "string" : "number" }, plain(reply));
}
