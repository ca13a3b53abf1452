// The apply sets, and the page of one set with its versions and members.

import { get } from "./api.js";
import { HISTORY_HINT, omission } from "./changes.js";
import { difference } from "./diff.js";
import { namespaceField } from "./namespaces.js";
import { badge, command, deferred, element, filters, fullName, link, objectLink, state, table, time } from "./dom.js";

const outcomeBadge = ({ outcome }) => badge(outcome === "unknown" ? "not waited for" : outcome, outcome);

export function setsView(parameters) {
  const { namespace, name } = parameters;
  if (name) {
    const set = { namespace, applySet: name };
    return [
      element("h1", element("span.muted", "Apply set "), fullName(parameters)),
      element("h2", "Versions"), deferred(() => versions(set)),
      element("h2", "Members"), deferred(() => members(set)),
    ];
  }
  return [
    element("h1", "Apply sets"),
    filters("sets", "Filter", namespaceField(parameters)),
    deferred(() => list(namespace), "Choose a namespace in which you may list Secrets or ConfigMaps."),
  ];
}

async function list(namespace) {
  const page = await get("sets", { view: "sets", namespace });
  const rows = page.items.map((set) => [
    link("sets", { namespace: set.namespace, name: set.name }, set.name), set.namespace, String(set.version), outcomeBadge(set),
    String(set.objects), time(set.time), set.user,
  ]);
  return [
    rows.length
      ? table(["Name", "Namespace", "Version", "Outcome", "Objects", "Time", "Author"], rows)
      : state("No apply sets", "“kubectl keelson apply --applyset NAME” creates one."),
    omission(page),
  ];
}

async function members(set) {
  const report = await get("sets", { ...set, view: "status" });
  const added = ({ field, manager }) => element("div.muted", `${manager} added ${field}`);
  return [
    report.set.folder && element("p", `Manifests folder: ${report.set.folder}`),
    table(["Name", "Kind", "Namespace", "Drift", "Readiness"], report.members.map((member) => [
      objectLink(member), [member.kind, member.hook && element("span.muted", " (hook)")], member.namespace,
      [badge(member.drift), ...(member.added ?? []).map(added)],
      [badge(member.readiness), member.reason && element("span.muted", ` ${member.reason}`)],
    ])),
  ];
}

async function versions(set) {
  const report = await get("sets", set);
  if (!report.versions.length) return element("p.muted", "None.");
  return element("div.card", report.versions.toReversed().map((entry, index) => {
    const { version, restores, user } = entry;
    const summary = [
      badge(restores ? "rollback" : "applied"),
      element("span.title", `Version ${version} `, restores && element("span.muted", `back to version ${restores} `), outcomeBadge(entry)),
      element("span.muted.stamp", `${user} · `, time(entry.time)),
    ];
    const place = set.namespace ? ["-n", set.namespace] : [];
    return disclosure(summary, () => [
      index > 0 && command("rollback", "--applyset", set.applySet, place, "--to", String(version)),
      deferred(() => changes(set, version), HISTORY_HINT),
    ]);
  }));
}

async function changes(set, version) {
  const report = await get("sets", { ...set, view: "changes", version });
  if (!report.changes.length) return element("p.muted", "No manifest has changed.");
  return element("div.card", report.changes.map((change) => disclosure(
    [badge(change.action), element("span.title", element("span.muted", `${change.kind} `), fullName(change))], () => difference(change))));
}

/** Returns a row whose contents are drawn when it is first opened. */
function disclosure(summary, draw) {
  const node = element("details", element("summary", summary));
  node.addEventListener("toggle", () => node.append(element("div", draw())), { once: true });
  return node;
}
