// Views are functions that describe what to show with `h`; `render` changes the page to match.
//
// Stored data reaches the page as text nodes and attributes only, never as markup.

const html = "http://www.w3.org/1999/xhtml";
const svg = "http://www.w3.org/2000/svg";

/// Describes an element. A child that is null or false keeps its position, so that the others are recognized the next time; elements of lists
/// that change need a `key`.
export function h(tag, props, ...children) {
  return { tag, props: props ?? {}, key: props?.key, children: describe(children) };
}

const describe = (children) =>
  children.flat(Infinity).map((child) => (child?.tag ? child : { tag: "#text", text: shown(child), children: [] }));

const shown = (child) => (child === null || child === undefined || child === false ? "" : String(child));

export function render(parent, ...children) {
  if (!parent.shown) parent.replaceChildren();
  const next = describe(children);
  reconcile(parent, parent.shown ?? [], next);
  parent.shown = next;
}

function reconcile(parent, before, after) {
  const keyed = new Map();
  const others = [];
  for (const old of before) old.key === undefined ? others.push(old) : keyed.set(old.key, old);
  let position = 0;
  const matches = after.map((child) => {
    const old = child.key === undefined ? others[position++] : keyed.get(child.key);
    keyed.delete(child.key);
    return old?.tag === child.tag ? old : undefined;
  });
  // Before any element moves: moving one takes the focus from it.
  const kept = new Set(matches);
  for (const old of before) if (!kept.has(old)) old.node.remove();
  let cursor = parent.firstChild;
  after.forEach((child, index) => {
    if (matches[index]) update(matches[index], child);
    else create(child, parent.namespaceURI);
    if (child.node === cursor) cursor = cursor.nextSibling;
    else parent.insertBefore(child.node, cursor);
  });
}

function create(child, space) {
  if (child.tag === "#text") {
    child.node = document.createTextNode(child.text);
    return;
  }
  child.node = document.createElementNS(child.tag === "svg" ? svg : (space ?? html), child.tag);
  reconcile(child.node, [], child.children);
  // After the children: a select has no value without its options.
  for (const name in child.props) set(child.node, name, child.props[name]);
  child.props.created?.(child.node);
}

function update(old, child) {
  if (old === child) return;
  child.node = old.node;
  if (child.tag === "#text") {
    if (old.text !== child.text) child.node.data = child.text;
    return;
  }
  reconcile(child.node, old.children, child.children);
  for (const name in old.props) if (!(name in child.props)) set(child.node, name, undefined, old.props[name]);
  for (const name in child.props) {
    const value = child.props[name];
    if (value !== old.props[name] || name === "value") set(child.node, name, value, old.props[name]);
  }
}

function set(node, name, value, old) {
  if (name === "key" || name === "created") return;
  if (name.startsWith("on")) {
    node[name] = value ?? null;
  } else if (name === "style") {
    for (const property in old) if (!(property in (value ?? {}))) node.style.removeProperty(property);
    for (const property in value) node.style.setProperty(property, value[property]);
  } else if (name === "value" || name === "checked") {
    if (node[name] !== value) node[name] = value ?? "";
  } else if (value === undefined || value === null || (value === false && !name.startsWith("aria-"))) {
    node.removeAttribute(name);
  } else {
    node.setAttribute(name, value === true && !name.startsWith("aria-") ? "" : value);
  }
}
