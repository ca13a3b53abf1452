// The reports of `keelsonctl kube who-can`, `rights` and `check-access`.

import { get } from "./api.js";
import { badge, deferred, element, field, filters, link, more, state, table } from "./dom.js";
import { namespaceField } from "./namespaces.js";

const VERBS = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"];
const PAGE_ROWS = 200;
const sections = [["who-can", "Who can", whoCan], ["rights", "Rights of a subject", rights], ["findings", "Findings", findings]];

export function accessView(parameters, name) {
  const [selected, , view] = sections.find(([each]) => each === name) ?? sections[0];
  const tabs = sections.map(([each, title]) =>
    link(`access/${each}`, { namespace: parameters.namespace }, { ariaCurrent: each === selected ? "page" : null }, title));
  return [element("h1", "Access"), element("nav.tabs", { ariaLabel: "Reports" }, tabs), view(parameters)];
}

function report(name, parameters, empty, show) {
  const paged = (items) => [
    show(items.slice(0, PAGE_ROWS)),
    items.length > PAGE_ROWS && more(`Show more (${items.length - PAGE_ROWS} left)`, async () => paged(items.slice(PAGE_ROWS))),
  ];
  return deferred(async () => {
    const { items, notes, unseen, incomplete } = await get(name, parameters);
    const remarks = [...notes.map((text) => `Note: ${text}`), ...unseen.map((text) => `Not seen: ${text}`)];
    return [
      incomplete && state("The report is incomplete", "Some roles and bindings cannot be read. They are named below."),
      items.length ? paged(items) : !incomplete && state(empty),
      element("ul.muted", remarks.map((text) => element("li", text))),
    ];
  }, "A review needs the right to list roles and bindings.");
}

function whoCan(given) {
  const parameters = { verb: "read", resource: "secrets", ...given, indirect: !given.direct };
  const direct = element("input", { type: "checkbox", name: "direct", value: "true", checked: Boolean(given.direct) });
  const subject = ({ kind, name }) => (kind === "Node" ? name : link("access/rights", { subject: `${kind.toLowerCase()}/${name}` }, name));
  const rule = (text) => element("code", text.split(/(?<=,)/).map((part) => [part, element("wbr")]));
  const steps = (text) => element("ol", text.split("; ").map((step) => element("li", step)));
  const cells = (item) => [subject(item), item.kind, [item.via, element("div.muted", item.role)], (item.via === "indirect" ? steps : rule)(item.rule)];
  return [
    filters("access/who-can", "Show", field("Verb", "verb", parameters), field("Resource, or resource/name", "resource", parameters),
      field("Subresource", "subresource", parameters), namespaceField(parameters), element("label.check", direct, "Only direct rights")),
    report("who-can", parameters, "No subject can", (items) =>
      element("div.stacked", table(["Subject", "Kind", "Granted by", "Rule"], items.map(cells)))),
  ];
}

function rights(parameters) {
  const cells = ({ namespace, resource, name, verbs }) => [
    [resource, element("div.muted", name)], namespace || element("span.muted", "all"),
    ...VERBS.map((verb) => (verbs.includes(verb) ? element("span.yes", { role: "img", ariaLabel: "yes" }, "✓") : element("span.muted", "·"))),
    verbs.filter((verb) => !VERBS.includes(verb)).join(", "),
  ];
  return [
    filters("access/rights", "Show", field("Subject", "subject", parameters, "ann"), field("Groups", "groups", parameters, "devs,ops"),
      namespaceField(parameters)),
    parameters.subject
      ? report("rights", parameters, "No rights", (items) => element("div.matrix", table(["Resource", "Namespace", ...VERBS, "other"], items.map(cells))))
      : state("Enter a subject", "A user name, group/NAME, or sa/NAMESPACE/NAME."),
  ];
}

function findings() {
  const step = ({ text, evidence }) => element("li", text, evidence.map((line) => element("div.muted", line)));
  const finding = ({ check, severity, subject, message, chain }) => element("article",
    badge(severity, severity === "high" ? "error" : "warning"), " ", badge(check, "label"), " ", element("strong", subject), ` ${message}`,
    chain.length && element("ol", chain.map(step)));
  return report("findings", {}, "No findings", (items) => element("div.card", items.map(finding)));
}
