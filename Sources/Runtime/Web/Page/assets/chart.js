// Small charts of the last hour.

import { h } from "./dom.js";
import { time } from "./format.js";

/// The position of the pointer in each chart, as an index of its values.
const pointed = new Map();

/// - values: equally spaced, the latest last; null where nothing is known.
/// - below: a second series, which is drawn as a thin line.
/// - width: the least number of points to make room for.
export function chart({ id, label, values, below, step, end, width: least, format, top, changed }) {
  const known = values.filter((value) => value !== null);
  const width = Math.max(least, values.length) - 1;
  const start = width + 1 - values.length;
  const highest = top ?? Math.max(...known, ...(below ?? []).filter((value) => value !== null), 0);
  const y = (value) => 39 - (highest > 0 ? (Math.min(value, highest) / highest) * 36 : 0);
  const index = Math.min(pointed.get(id) ?? -1, values.length - 1);
  const point = (event) => {
    const { left, width: pixels } = event.currentTarget.getBoundingClientRect();
    const position = Math.round(((event.clientX - left) / pixels) * width) - start;
    pointed.set(id, Math.max(0, Math.min(values.length - 1, position)));
    changed();
  };
  const leave = () => {
    pointed.delete(id);
    changed();
  };
  const summary = known.length ? `between ${format(Math.min(...known))} and ${format(Math.max(...known))}` : "nothing yet";
  return h("figure", { class: "chart", onpointermove: point, onpointerleave: leave },
    h("svg", { viewBox: `0 0 ${width} 40`, preserveAspectRatio: "none", role: "img", "aria-label": `${label}, ${summary}` },
      h("path", { class: "area", d: area(values, start, y) }),
      h("path", { class: "line", d: line(values, start, y) }),
      below && h("path", { class: "line second", d: line(below, start, y) }),
      index >= 0 && h("path", { class: "pointer", d: `M${start + index} 0V40` })),
    h("figcaption", null, index >= 0
      ? `${time(end - (values.length - 1 - index) * step * 1000)}: ${values[index] === null ? "nothing known" : format(values[index])}`
      : known.length > 0 && `up to ${format(Math.max(...known))}`));
}

/// The ranges of known values.
function runs(values) {
  const found = [];
  values.forEach((value, index) => {
    if (value === null) return;
    if (index > 0 && values[index - 1] !== null) found.at(-1).push(index);
    else found.push([index]);
  });
  return found;
}

const corner = (values, start, y) => (index) => `${start + index} ${y(values[index]).toFixed(1)}`;

const line = (values, start, y) =>
  runs(values).map((run) => `M${run.map(corner(values, start, y)).join("L")}${run.length === 1 ? "h.4" : ""}`).join("");

const area = (values, start, y) =>
  runs(values).map((run) => `M${start + run[0]} 40L${run.map(corner(values, start, y)).join("L")}V40Z`).join("");

/// Bars of a list, each as long as its share of the greatest.
export function bar(value, highest) {
  return h("span", { class: "bar", "aria-hidden": "true" },
    h("span", { style: { width: `${highest > 0 ? Math.max(0.5, (100 * value) / highest) : 0}%` } }));
}
