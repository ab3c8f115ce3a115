// A tree of the keys that a scan has found, by their prefixes. Its size is bounded: a folder lists only its first keys and folders, and
// counts the others.

import { identity, plain } from "./bytes.js";

const listedMax = 1000;
const foldersMax = 50_000;
const keysMax = 200_000;
const order = new Intl.Collator("en", { numeric: true }).compare;

export class KeyTree {
  constructor() {
    this.clear();
  }

  clear() {
    this.root = new Folder("", "");
    this.folderCount = 0;
    this.known = new Set();
  }

  /// A scan may return a key twice.
  add(key) {
    const id = identity(key);
    if (this.known.has(id)) return;
    const names = split(plain(key));
    let folder = this.root;
    folder.count++;
    for (const name of names.slice(0, -1)) {
      folder = this.#folder(folder, name);
      if (!folder) return;
      folder.count++;
    }
    if (folder.keys.length < listedMax && this.known.size < keysMax) {
      folder.keys.push({ key, id, name: names.at(-1) });
      this.known.add(id);
    } else {
      folder.unlisted++;
    }
    folder.isSorted = false;
  }

  remove(id) {
    const visit = (folder) => {
      const index = folder.keys.findIndex((entry) => entry.id === id);
      const isFound = index >= 0 || [...folder.folders.values()].some(visit);
      if (index >= 0) folder.keys.splice(index, 1);
      if (isFound) folder.count--;
      return isFound;
    };
    if (this.known.delete(id)) visit(this.root);
  }

  #folder(parent, name) {
    let folder = parent.folders.get(name);
    if (folder) return folder;
    if (parent.folders.size >= listedMax || this.folderCount >= foldersMax) {
      parent.unlisted++;
      return null;
    }
    folder = new Folder(name, parent.path + name);
    parent.folders.set(name, folder);
    parent.isSorted = false;
    this.folderCount++;
    return folder;
  }
}

class Folder {
  keys = [];
  folders = new Map();
  /// Keys in it, at any depth.
  count = 0;
  /// Those that are counted only.
  unlisted = 0;
  isSorted = false;

  constructor(name, path) {
    this.name = name;
    this.path = path;
  }

  sort() {
    if (this.isSorted) return this;
    this.keys.sort((a, b) => order(a.name, b.name));
    this.folders = new Map([...this.folders].sort(([a], [b]) => order(a, b)));
    this.isSorted = true;
    return this;
  }
}

/// At colons, but not in braces: `{tern:jobs}:data:Mail` is in the folder `{tern:jobs}:`.
function split(text) {
  const names = [];
  let start = 0;
  let isInBraces = false;
  for (let index = 0; index < text.length - 1; index++) {
    if (text[index] === "{" && index === start) isInBraces = text.includes("}", index);
    if (text[index] === "}") isInBraces = false;
    if (text[index] !== ":" || isInBraces) continue;
    names.push(text.slice(start, index + 1));
    start = index + 1;
  }
  return [...names, text.slice(start)];
}
