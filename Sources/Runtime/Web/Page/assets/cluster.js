// The nodes and sentinels of a group as a diagram, and what happens to them.

import { askSentinel, run, session } from "./api.js";
import { bar } from "./chart.js";
import { ask, notify } from "./dialog.js";
import { h } from "./dom.js";
import { ago, bytes, count, duration, number, time } from "./format.js";
import { live, pageOf, roleNames } from "./live.js";

// What an acknowledgement means, by the cluster's durability.
const promises = {
  quorum: "A write is acknowledged when a majority has it, so no failover can lose it.",
  auto: "A write is acknowledged when two members have it, or the only member, so no failover can lose it.",
  async: "A write is acknowledged at once, so a failover can lose the last ones.",
};

export const clusterView = { title: "Cluster", draw };

function draw() {
  const clusters = live.state.clusters;
  // Slow commands have a view of their own.
  const events = live.events.filter((event) => event.kind !== "slow").reverse();
  return [
    clusters.length === 0 && h("p", { class: "empty" }, "This sentinel monitors nothing yet: SENTINEL MONITOR name host port quorum"),
    clusters.map((cluster) => group(cluster, clusters.length > 1)),
    live.state.membership && live.status !== "lost" && membership(live.state.membership),
    h("section", { class: "card" },
      h("h2", null, "Events"),
      events.length === 0 && h("p", { class: "empty" }, "Nothing has happened since the node started."),
      h("ol", { class: "events", tabindex: events.length > 8 ? "0" : undefined, "aria-label": "Events, the latest first" },
        events.map((event) =>
          h("li", { class: event.kind === "failover" ? "failover" : event.level, key: `${event.time} ${event.text}` },
            h("time", null, time(event.time)), h("span", null, event.text))))),
  ];
}

/// The layout of the diagram. The page animates its changes.
export const arrangement = () =>
  (live.state?.clusters ?? []).map((cluster) => nodes(cluster).map((node) => `${node.address} ${node.role} ${node.state}`).join()).join();

/// Orders the nodes by address, so that each node keeps its position on the page.
const order = new Intl.Collator("en", { numeric: true }).compare;
const sorted = (list) => list.toSorted((a, b) => order(a.address, b.address));

/// A node that does not answer the page is down, despite its last report.
const nodes = (cluster) =>
  sorted(cluster.nodes).map((node) =>
    node.isSelf && live.status === "lost" ? { ...node, state: "down", delay: null, isGone: true } : node);

function group(cluster, isNamed) {
  const all = nodes(cluster);
  const leader = all.find((node) => node.role === "primary" && node.state !== "down");
  const others = all.filter((node) => node !== leader);
  const isAlone = all.length === 1 && cluster.sentinels.length === 0;
  return h("section", { class: "card group", key: cluster.name ?? "", "aria-label": cluster.name ?? "Group" },
    h("div", { class: "title" },
      h("h2", null, isNamed || cluster.name ? cluster.name : isAlone ? "One node" : "Replication"),
      !isAlone && h("span", { class: "chip" }, count(all.length, "node")),
      cluster.epoch !== null && h("span", { class: "chip" }, `epoch ${number(cluster.epoch)}`),
      !isAlone && h("p", { class: "dim" }, promises[cluster.durability])),
    h("div", { class: "diagram" },
      h("div", { class: "leader" }, leader ? card(leader, cluster, others) : vacancy(cluster)),
      others.length > 0 && [
        links(others, leader),
        h("ul", { class: others.length > 2 ? "followers many" : "followers", style: { "--count": String(others.length) } },
          others.map((node) => h("li", { key: node.address }, card(node, cluster, others)))),
      ]),
    isAlone && h("p", { class: "empty" }, "This node has no replicas. A cluster of three survives the loss of any one of them."),
    cluster.sentinels.length > 0 && sentinels(cluster),
    cluster.failovers.length > 0 && failovers(cluster));
}

function vacancy(cluster) {
  return h("div", { class: "node vacant" },
    live.status === "lost" ? [h("strong", null, `Unknown ${roleNames(cluster).primary}`), h("p", null, "The other nodes' pages show it.")] : [
      h("strong", null, `No ${roleNames(cluster).primary}`),
      h("p", null, cluster.waiting ?? (cluster.sentinels.length > 0 ? "An election is under way." : "The connection to it is lost.")),
    ]);
}

function card(node, cluster, others) {
  const isLeader = node.role === "primary";
  const names = roleNames(cluster);
  const page = node.isSelf ? null : pageOf(node);
  const role = isLeader && node.state === "down" ? `former ${names.primary}` : (names[node.role] ?? "member");
  return h("div", {
    class: `node ${node.state} ${isLeader ? "leads" : ""}`,
    style: { "view-transition-name": `node-${node.address.replace(/[^a-z0-9]/gi, "-")}` },
  },
    h("div", { class: "role" },
      h("span", { class: "light", "aria-hidden": "true" }), role[0].toUpperCase() + role.slice(1), node.isSelf && h("span", { class: "chip" }, "this page")),
    h(page ? "a" : "span", { class: "address", href: page, title: page && "Open the page of this node" }, node.address),
    h("p", { class: "condition" }, condition(node, names)),
    typeof node.isMember === "boolean" && h("p", { class: "dim" }, node.isMember ? "Member of the quorum" : "Not a member"),
    node.waiting && h("p", { class: "reason" }, node.waiting),
    node.state !== "down" && h("p", { class: "position" }, [
      node.offset !== null && `offset ${number(node.offset)}`,
      node.epoch !== null && node.epoch !== cluster.epoch && `epoch ${number(node.epoch)}`,
    ].filter(Boolean).join(" · ")),
    isLeader && node.state === "up" && handover(node, cluster, others));
}

function condition(node, names) {
  switch (node.state) {
    case "down":
      if (node.isGone) return `Does not answer, last seen ${ago(live.lostAt)}`;
      return node.delay ? `Down, last seen ${duration(node.delay * 1000)} ago` : "Down";
    case "connecting": return node.role === "primary" ? "Waiting for a majority" : `Connecting to the ${names.primary}`;
    case "syncing": return "Receiving a copy of the data";
    case "loading": return "Loading its data from the disk";
    default:
      if (node.role === "primary") return "Takes writes";
      return node.lag === null ? "Up" : node.lag === 0 ? "In step" : `${bytes(node.lag)} behind`;
  }
}

/// From the leader down to each of the others.
function links(others, leader) {
  return h("svg", { class: "links", viewBox: "0 0 100 40", preserveAspectRatio: "none", "aria-hidden": "true" },
    others.map((node, index) => {
      const x = ((index + 0.5) * 100) / others.length;
      const state = !leader || node.state === "down" ? "broken" : node.state === "up" ? "flowing" : "waiting";
      return h("path", { class: state, d: `M50 0C50 26 ${x} 14 ${x} 40` });
    }));
}

function sentinels(cluster) {
  const up = cluster.sentinels.filter((sentinel) => sentinel.state === "up").length;
  return h("div", { class: "sentinels" },
    h("h3", null, `Sentinels, ${up} of ${cluster.sentinels.length} up`),
    h("ul", null, sorted(cluster.sentinels).map((sentinel) =>
      h("li", { key: sentinel.address, class: sentinel.state },
        h("span", { class: "light", "aria-hidden": "true" }), sentinel.address,
        sentinel.state === "down" && h("span", { class: "dim" }, " down"),
        sentinel.isSelf && h("span", { class: "dim" }, " here")))));
}

function failovers(cluster) {
  const longest = Math.max(...cluster.failovers.map((failover) => failover.millis ?? 0));
  return h("div", { class: "failovers" },
    h("h3", null, "Failovers"),
    h("table", { "aria-label": "Failovers" },
      h("thead", null, h("tr", null, ["Time", `New ${roleNames(cluster).primary}`, "Without one"].map((title) => h("th", null, title)))),
      h("tbody", null, cluster.failovers.toReversed().slice(0, 8).map((failover) =>
        h("tr", { key: failover.time },
          h("td", null, time(failover.time)),
          h("td", null, failover.to, failover.from && h("span", { class: "dim" }, ` after ${failover.from}`)),
          h("td", null, failover.millis === null ? "–" : failover.millis === 0 ? "no time" : duration(failover.millis),
            cluster.failovers.length > 1 && bar(failover.millis ?? 0, longest)))))));
}

/// What TERN DOCTOR says, and the instances with the changes that an operator can make.
function membership({ findings, members }) {
  const orders = (member) => [
    member.role === "voter" && member.state === "up" &&
      orderButton("Make leader", `${member.address} takes over. No write is lost.`, "HANDOVER", member.id),
    member.role === "stand-by" && orderButton("Make voter", `${member.address} will count for the quorum.`, "MEMBERS", "ADD", member.id),
    (member.role === "voter" || member.role === "leader") &&
      orderButton("Remove", `${member.address || member.id} loses its vote. A stand-by takes its seat, if there is one.`, "MEMBERS", "REMOVE", member.id),
  ];
  return h("section", { class: "card failovers", "aria-label": "Members" },
    h("h2", null, "Members"),
    findings.map((finding, index) => h("p", { class: index > 0 ? "dim" : undefined }, finding)),
    h("table", { "aria-label": "Members" },
      h("thead", null, h("tr", null, ["Address", "Id", "Zone", "Role", "Vote", ""].map((title) => h("th", null, title)))),
      h("tbody", null, members.map((member) =>
        h("tr", { key: member.id },
          h("td", null, member.address || "unknown"), h("td", null, member.id), h("td", null, member.zone || "–"),
          h("td", null, member.role === "leader" ? "leader" : "follower", member.state === "down" && h("span", { class: "dim" }, " not working")),
          h("td", null, member.role === "leader" ? "voter" : member.role),
          h("td", null, h("div", { class: "buttons" }, session.canWrite && orders(member))))))));
}

function orderButton(action, text, ...words) {
  return h("button", { onclick: async () => {
    if (!await ask({ title: `${action}?`, text, action, isDangerous: action === "Remove" })) return;
    try {
      await run(0, "TERN", ...words);
      notify("Done.");
    } catch (error) {
      notify(error.message, "bad");
    }
  } }, `${action}…`);
}

/// A handover is carried out by the sentinel in this process, or by the node itself if no sentinel monitors the node.
function handover(node, cluster, others) {
  const bySentinel = session.hasSentinel || session.kind === "sentinel";
  const byNode = node.isSelf && cluster.sentinels.length === 0;
  const isPossible = others.some((other) => other.state === "up" && other.role === "replica");
  if (!session.canWrite || !isPossible || !(bySentinel || byNode)) return null;
  return h("button", { onclick: async () => {
    const isSure = await ask({
      title: "Hand over leadership?",
      text: `${node.address} pauses writes for a moment, until the best ${roleNames(cluster).replica} has everything. Then that one leads. No write is lost.`,
      action: "Hand over",
    });
    if (!isSure) return;
    try {
      const command = cluster.durability === "quorum" ? ["TERN", "HANDOVER"] : ["FAILOVER"];
      await (bySentinel ? askSentinel("SENTINEL", "FAILOVER", cluster.name, "COORDINATED") : run(0, ...command));
      notify("The handover has begun.");
    } catch (error) {
      notify(error.message, "bad");
    }
  } }, "Hand over…");
}
