// Shows a value as text, JSON, or bytes.

import { fromBytes, toBytes } from "./bytes.js";
import { h } from "./dom.js";
import { bytes, number } from "./format.js";

const hexMax = 65_536;

/// - value: a reply of the server
/// - choice: an object that keeps the user's choice of a format
export function contents(value, choice, changed) {
  // The same value is drawn many times.
  if (choice.value !== value) Object.assign(choice, { value, ...analyse(value) });
  const formats = ["text", choice.json && "JSON", "hex"].filter(Boolean);
  const format = formats.includes(choice.format) ? choice.format : choice.json ? "JSON" : choice.text === null ? "hex" : "text";
  return h("div", { class: "contents" },
    h("div", { class: "formats", role: "group", "aria-label": "Format" },
      formats.map((name) => h("button", { key: name, "aria-pressed": String(name === format), onclick: () => {
        choice.format = name;
        changed();
      } }, name)),
      choice.meaning && h("span", { class: "dim" }, choice.meaning)),
    value?.cut && h("p", { class: "dim" }, `The first ${bytes(choice.bytes.length)} of ${bytes(value.cut)}`),
    h("pre", { tabindex: "0", "aria-label": "Value" },
      format === "JSON" ? choice.json : format === "hex" ? (choice.dump ??= dump(choice.bytes)) : (choice.text ?? choice.loose)));
}

function analyse(value) {
  const found = { bytes: toBytes(value), text: null, loose: null, json: null, meaning: null, dump: undefined };
  // A part of a long value may begin and end within a character.
  const decoded = fromBytes(found.bytes);
  found.text = typeof decoded === "string" && !/[\u0000-\u0008\u000e-\u001f]/.test(decoded) ? decoded : null;
  found.loose = new TextDecoder().decode(found.bytes);
  if (found.text !== null) {
    found.meaning = meaning(found.text);
    found.json = /^\s*[{[]/.test(found.text) ? json(found.text) : null;
  }
  if (found.loose.startsWith("HYLL")) found.meaning = "a HyperLogLog: PFCOUNT tells its size";
  return found;
}

/// Possible meanings of a number.
function meaning(text) {
  if (!/^-?\d{1,17}$/.test(text)) return null;
  const value = Number(text);
  const milliseconds = value > 1e12 && value < 4e12 ? value : value > 1e9 && value < 4e9 ? value * 1000 : null;
  const date = milliseconds && new Date(milliseconds).toISOString().replace("T", " ").replace(/\.\d+Z/, " UTC");
  return [Math.abs(value) >= 10_000 && number(value), date && `perhaps ${date}`].filter(Boolean).join(", ") || null;
}

/// Splits JSON without changing its parts: JSON.parse would round long numbers. Returns null for anything else.
export function tokensOf(text) {
  try {
    JSON.parse(text);
  } catch {
    return null;
  }
  return text.match(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g);
}

/// Text that is not JSON stays as it is.
export const indented = (text) => layOut(text, (token) => token)?.join("") ?? text;

function json(text) {
  const parts = layOut(text, (token, kind) => h("span", { class: kind }, token));
  return parts && h("code", null, parts);
}

/// - show: makes the part for a name, a string or a number
function layOut(text, show) {
  const tokens = tokensOf(text);
  if (!tokens) return null;
  const shown = [];
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(depth)}`;
  tokens.forEach((token, index) => {
    if (token === "{" || token === "[") {
      const isEmpty = /[}\]]/.test(tokens[index + 1][0]);
      depth++;
      shown.push(isEmpty ? token : token + newLine());
    } else if (token === "}" || token === "]") {
      depth--;
      shown.push(/^[{[]$/.test(tokens[index - 1]) ? token : newLine() + token);
    } else if (token === ",") {
      shown.push(token + newLine());
    } else if (token === ":") {
      shown.push(": ");
    } else {
      const kind = token[0] !== '"' ? "number" : tokens[index + 1] === ":" ? "name" : "string";
      shown.push(show(token, kind));
    }
  });
  return shown;
}

function dump(bytes) {
  const lines = [];
  for (let start = 0; start < Math.min(bytes.length, hexMax); start += 16) {
    const row = [...bytes.subarray(start, start + 16)];
    const codes = row.map((byte) => byte.toString(16).padStart(2, "0"));
    const halves = [codes.slice(0, 8), codes.slice(8)].map((half) => half.join(" ").padEnd(23));
    const text = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "·")).join("");
    lines.push([start.toString(16).padStart(6, "0"), ...halves, text].join("  "));
  }
  if (bytes.length > hexMax) lines.push(`… and ${number(bytes.length - hexMax)} more bytes`);
  return lines.join("\n");
}
