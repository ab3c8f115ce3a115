// The arguments of a command, from the node's own table.

import { pairs, run } from "./api.js";

let names = [];
const documents = new Map();

/// All names, as `CONFIG GET`.
export async function commandNames() {
  const list = names.length > 0 ? [] : await run(0, "COMMAND", "LIST").catch(() => []);
  if (list.length > 0) names = list.map((name) => name.toUpperCase().replace("|", " ")).sort();
  return names;
}

/// `{summary, syntax}`, or null if the node knows nothing about it.
export async function commandDocument(name) {
  if (!documents.has(name)) {
    const found = run(0, "COMMAND", "DOCS", name.toLowerCase().replace(" ", "|")).then((reply) => {
      const facts = pairs(reply)[0]?.[1];
      if (!facts) return null;
      const { summary, arguments: list = [] } = object(facts);
      return { summary, syntax: [name, ...list.map(argument)].join(" ") };
    }, () => null);
    documents.set(name, found);
  }
  return documents.get(name);
}

const object = (reply) => Object.fromEntries(pairs(reply));

function argument(reply) {
  const { name, type, token, flags = [], arguments: inner = [], display_text: shown } = object(reply);
  let text;
  if (type === "oneof") text = inner.map(argument).join("|");
  else if (type === "block") text = inner.map(argument).join(" ");
  else if (type === "pure-token") text = "";
  else text = (shown ?? name).replace(/[ _]/g, "-");
  if (token) text = `${token === "" ? '""' : token} ${text}`.trim();
  const names = flags.map((flag) => flag.status ?? flag);
  if (type === "oneof" && !names.includes("optional")) text = `<${text}>`;
  if (names.includes("multiple")) text += ` [${names.includes("multiple_token") || !token ? text : text.slice(token.length + 1)} …]`;
  return names.includes("optional") ? `[${text}]` : text;
}
