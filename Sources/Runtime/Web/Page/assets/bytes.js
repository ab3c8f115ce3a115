// Keys and values may contain any bytes. The server sends valid UTF-8 as a string, and anything else as `{b64}`; a long value as
// `{cut, b64}` with its length and its beginning.

const encoder = new TextEncoder();

export function toBytes(value) {
  if (value?.b64 === undefined) return encoder.encode(typeof value === "string" ? value : plain(value));
  return Uint8Array.from(atob(value.b64), (character) => character.charCodeAt(0));
}

export function fromBytes(bytes) {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    let text = "";
    for (const byte of bytes) text += String.fromCharCode(byte);
    return { b64: btoa(text) };
  }
}

/// One line of text for any reply that is not an array. Control characters and bytes that are not text are escaped.
export function plain(value) {
  if (typeof value === "string") return escape(value);
  if (value === null || value === undefined) return "nil";
  if (value.b64 !== undefined) return escapeBytes(toBytes(value)) + (value.cut ? "…" : "");
  return String(value.int ?? value.double ?? value.status ?? value.error ?? value.refused ?? value);
}

const names = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
const hex = (byte) => byte.toString(16).padStart(2, "0");

// Also characters that change the direction of the text, with which a name could look like another one.
const escape = (text) =>
  text.replace(/[\u0000-\u001f\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g, (character) => {
    const code = character.charCodeAt(0);
    return names[character] ?? (code < 256 ? `\\x${hex(code)}` : `\\u${code.toString(16)}`);
  });

function escapeBytes(bytes) {
  let text = "";
  for (const byte of bytes) text += byte >= 32 && byte < 127 ? String.fromCharCode(byte) : `\\x${hex(byte)}`;
  return text;
}

/// Tells keys apart in maps and addresses.
export const identity = (value) => (typeof value === "string" ? `s${value}` : `b${value.b64}`);
export const fromIdentity = (text) => (text[0] === "s" ? text.slice(1) : { b64: text.slice(1) });

/// Splits a line as redis-cli does: "quoted \x00 text", 'quoted text', words.
export function words(line) {
  const found = [];
  let position = 0;
  while (true) {
    while (/\s/.test(line[position] ?? "")) position++;
    if (position >= line.length) return found;
    const word = [];
    while (position < line.length && !/\s/.test(line[position])) {
      const quote = line[position];
      if (quote !== '"' && quote !== "'") {
        position += push(word, line, position);
        continue;
      }
      position++;
      while (line[position] !== quote) {
        if (position >= line.length) throw new Error(`The quotation mark ${quote} is not closed.`);
        const isEscaped = line[position] === "\\" && position + 1 < line.length;
        position += isEscaped ? unescape(word, line, position, quote) : push(word, line, position);
      }
      position++;
      if (/\S/.test(line[position] ?? "")) throw new Error("After a closing quotation mark there must be a space.");
    }
    found.push(fromBytes(Uint8Array.from(word)));
  }
}

/// Returns how many UTF-16 units the character has.
function push(word, line, position) {
  const character = String.fromCodePoint(line.codePointAt(position));
  word.push(...encoder.encode(character));
  return character.length;
}

function unescape(word, line, position, quote) {
  const next = line[position + 1];
  const code = /^[0-9a-f]{2}$/i.test(line.slice(position + 2, position + 4)) ? parseInt(line.slice(position + 2, position + 4), 16) : NaN;
  if (quote === '"' && next === "x" && !Number.isNaN(code)) {
    word.push(code);
    return 4;
  }
  const meaning = quote === '"' ? { n: 10, r: 13, t: 9, b: 8, a: 7 }[next] : undefined;
  if (meaning !== undefined) word.push(meaning);
  else if (quote === "'" && next !== "'") return push(word, line, position);
  else return 1 + push(word, line, position + 1);
  return 2;
}
