// Questions before something is changed, and short messages after it.

import { h, render } from "./dom.js";

/// Shows a form, and returns its fields by name; null if the user cancels.
///
/// - fields: [{ name, label, value, kind: text | area | number | password | [choices…] }]
export function ask({ title, text, items = [], action, fields = [], isDangerous }) {
  return new Promise((resolve) => {
    const holder = document.getElementById("dialogs").appendChild(document.createElement("div"));
    const close = (event) => {
      const dialog = event.currentTarget;
      const values = dialog.returnValue === "yes" ? Object.fromEntries(new FormData(dialog.querySelector("form"))) : null;
      holder.remove();
      resolve(values);
    };
    render(holder, h("dialog", { onclose: close, "aria-labelledby": "question", created: (dialog) => setTimeout(() => dialog.showModal()) },
      h("form", { method: "dialog" },
        h("h2", { id: "question" }, title),
        text && h("p", null, text),
        items.length > 0 && h("ul", null, items.map((item) => h("li", null, item))),
        fields.map(input),
        // In a field, the Enter key presses the first button; the style shows it last. A stray Enter must not confirm a deletion.
        h("div", { class: "buttons" },
          h("button", { value: "yes", class: isDangerous ? "danger" : "main" }, action),
          h("button", { value: "no", formnovalidate: true, autofocus: isDangerous && fields.length === 0 }, "Cancel")))));
  });
}

function input({ name, label, value = "", kind = "text", ...others }) {
  const props = { name, value, ...others };
  return h("label", null, h("span", null, label),
    kind === "area" ? h("textarea", { ...props, rows: 6, spellcheck: "false" })
      : Array.isArray(kind) ? h("select", props, kind.map((choice) => h("option", { value: choice }, choice)))
      : h("input", { ...props, type: kind, autocomplete: "off", spellcheck: "false" }));
}

let hiding = null;

/// Also read aloud by screen readers.
export function notify(text, kind = "good") {
  const container = document.getElementById("notice");
  clearTimeout(hiding);
  render(container, h("p", { class: kind }, text));
  hiding = setTimeout(() => render(container), kind === "bad" ? 10_000 : 4000);
}
