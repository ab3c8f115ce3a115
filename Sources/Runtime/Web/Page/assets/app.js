// The frame around the views: which one is shown, whose node it is, and whether that node answers.

import { logIn, onLogin, request, session } from "./api.js";
import { callsView } from "./calls.js";
import { arrangement, clusterView } from "./cluster.js";
import { consoleView } from "./console.js";
import { notify } from "./dialog.js";
import { h, render } from "./dom.js";
import { time } from "./format.js";
import { jobsView } from "./jobs.js";
import { keysView } from "./keys.js";
import { connect, follow, live, pageOf, roleNames } from "./live.js";
import { overviewView } from "./overview.js";
import { recordsView } from "./records.js";
import { searchView } from "./search.js";
import { slowView } from "./slow.js";

const views = {
  cluster: clusterView, overview: overviewView, keys: keysView, records: recordsView, search: searchView, slow: slowView, jobs: jobsView,
  calls: callsView, console: consoleView,
};
const forSentinels = ["cluster", "overview", "console"];
const main = document.getElementById("main");
let name = null;
let isScheduled = false;
let arranged = "";

function changed() {
  if (isScheduled) return;
  isScheduled = true;
  requestAnimationFrame(() => {
    isScheduled = false;
    const next = arrangement();
    const isMoving = name === "cluster" && arranged && arranged !== next;
    arranged = next;
    // Nodes glide to their new positions when the leader changes.
    const canGlide = document.startViewTransition && matchMedia("(prefers-reduced-motion: no-preference)").matches;
    if (!isMoving || !canGlide) return draw();
    const { ready, finished } = document.startViewTransition(draw);
    // They fail if the next transition begins meanwhile. The page is drawn in any case.
    for (const promise of [ready, finished]) promise.catch(() => {});
  });
}

function draw() {
  render(document.getElementById("status"), status());
  const isReady = live.state && live.status !== "login";
  if (isReady) showView();
  const view = views[name];
  navigation();
  document.title = session.address ? `${view?.title ?? "Tern"} · ${session.address}` : "Tern";
  render(main,
    live.status === "lost" && lost(),
    live.status === "login" ? login()
      : live.state ? h("div", { class: live.status === "lost" ? "view stale" : "view", key: name },
        h("h1", null, view.title), view.draw(changed))
      : live.status !== "lost" && h("p", { class: "empty" }, "Connecting…"));
}

// MARK: views

function isOffered(view) {
  if (view === "jobs") return Boolean(live.state?.jobs);
  if (view === "records" || view === "calls") return Boolean(session.hasRecords);
  if (view === "search") return Boolean(session.modules?.includes("search"));
  return view in views && (session.kind !== "sentinel" || forSentinels.includes(view));
}

/// The address is `#/view` or `#/view/rest`.
function showView() {
  const [, wanted, rest = ""] = /^#\/([a-z]+)\/?(.*)$/.exec(location.hash) ?? [];
  const next = isOffered(wanted) ? wanted : "cluster";
  if (next !== name) {
    name = next;
    views[name].open?.(changed);
    scrollTo(0, 0);
  }
  if (views[name].route && rest !== views[name].rest) {
    views[name].rest = rest;
    views[name].route(rest);
  }
}

function navigation() {
  document.querySelector("nav").hidden = live.status === "login";
  for (const link of document.querySelectorAll("nav [data-view]")) {
    const view = link.dataset.view;
    link.hidden = !isOffered(view);
    if (view === name) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
    const count = view === "overview" ? (live.state?.warnings ?? []).filter((warning) => warning.level === "warning").length : 0;
    if (count > 0) link.dataset.count = count;
    else delete link.dataset.count;
  }
}

// MARK: the node

function status() {
  const role = { master: roleNames().primary, slave: roleNames().replica }[live.state?.info.replication?.role] ?? session.kind;
  const texts = { live: role, lost: "no answer", connecting: "connecting…", login: "log in", hidden: "paused" };
  return [
    h("p", { class: `connection ${live.status}` },
      h("span", { class: "light", "aria-hidden": "true" }), h("strong", null, session.address ?? ""), h("span", null, texts[live.status])),
    live.state && h("p", { class: "rights" },
      session.canWrite ? "Changes are allowed" : h("span", { title: "tern-server --console-writes yes allows changes." }, "Read-only"),
      session.canLogOut && [` · ${session.user} `, h("button", { class: "link", onclick: logOut }, "Log out")]),
  ];
}

function lost() {
  const others = (live.state?.clusters ?? []).flatMap((cluster) => cluster.nodes).filter((node) => !node.isSelf && pageOf(node));
  return h("div", { class: "banner", role: "alert", key: "lost" },
    h("p", null,
      h("strong", null, `${session.address ?? "The node"} does not answer`),
      ` since ${time(live.lostAt)}. The page keeps trying, and shows what it knew then.`),
    live.reason && h("p", { class: "dim" }, live.reason),
    others.length > 0 && h("p", null, "Other nodes: ",
      others.map((node) => h("a", { key: node.address, href: pageOf(node) }, node.address))));
}

// MARK: logging in

function login() {
  if (session.needsLink) {
    return h("div", { class: "card sign-in" },
      h("h1", null, "Open the link from the log"),
      h("p", { class: "dim" },
        "This node has no password, so its console needs a token. At each start, the node logs a new link with that ",
        "token, after the words \"Web console\"."));
  }
  const submit = async (event) => {
    event.preventDefault();
    const { user, password } = Object.fromEntries(new FormData(event.target));
    try {
      await logIn(user, password);
      notify("You are logged in.");
      await connect();
    } catch (error) {
      notify(error.message, "bad");
    }
  };
  return h("form", { class: "card sign-in", onsubmit: submit },
    h("h1", null, "Log in"),
    h("p", { class: "dim" }, "As a user of the node. Without a name, the password is that of requirepass."),
    h("label", null, h("span", null, "User"),
      h("input", { name: "user", autocomplete: "username", placeholder: "default", spellcheck: "false", autocapitalize: "off" })),
    h("label", null, h("span", null, "Password"),
      h("input", { name: "password", type: "password", autocomplete: "current-password", autofocus: true })),
    h("button", { class: "main" }, "Log in"));
}

async function logOut() {
  await request("api/logout", {}).catch(() => {});
  live.state = null;
  name = null;
  await connect();
}

// The token of the printed link has become a cookie. In the address, it would be copied and shared by accident.
if (new URLSearchParams(location.search).has("token")) {
  window.history.replaceState(null, "", location.pathname + location.hash);
}

onLogin.do = () => {
  if (live.status !== "login") connect();
};
addEventListener("hashchange", () => {
  if (!location.hash.startsWith("#/") && location.hash) return;
  changed();
  main.focus({ preventScroll: true });
});
follow(changed);
changed();
