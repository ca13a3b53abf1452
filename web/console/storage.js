// The report of `keelsonctl kube usage`.

import { get } from "./api.js";
import { badge, deferred, element, filters, link, state, table } from "./dom.js";
import { namespaceField } from "./namespaces.js";

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"];
const SELECTIONS = [
  ["", "Largest groups"], ["resource", "Resources"], ["namespace", "Namespaces"], ["budget", "Budgets"], ["history", "Most history"],
];
const HINT = "The whole store needs the right to get usage.keelson.dev. A namespace needs the right to list its ResourceQuotas.";

export function storageView({ by = "", namespace }) {
  const option = ([value, title]) => new Option(title, value, false, value === by);
  const selection = element("label", "Show", element("select", { name: "by" }, SELECTIONS.map(option)));
  return [
    element("h1", "Storage"),
    filters("storage", "Show", selection, namespaceField({ namespace }, "Whole store")),
    deferred(async () => report(await get("usage", { by, namespace, limit: "100" })), HINT),
  ];
}

function size(bytes) {
  const power = Math.floor(Math.log2(Math.max(1, Math.abs(bytes))) / 10);
  return `${(bytes / 1024 ** power).toFixed(power ? 1 : 0)}\u00a0${UNITS[power]}`;
}

function cells({ resource, prefix, namespace, bytes, keys, budgetBytes, growthBytes, historyBytes, dominant }) {
  const all = () => element("span.muted", "all");
  return [
    [resource ?? (prefix === "" ? "no prefix" : prefix) ?? all(), dominant && [" ", badge("fills the store", "warning")]],
    namespace ? link("storage", { namespace }, namespace) : all(),
    size(bytes), keys.toLocaleString(),
    budgetBytes !== undefined && `${Math.round((100 * bytes) / Math.max(1, budgetBytes))}\u00a0% of ${size(budgetBytes)}`,
    growthBytes && `${growthBytes > 0 ? "+" : ""}${size(growthBytes)}`,
    historyBytes && size(historyBytes),
  ];
}

function report({ groups, groupCount, usedBytes, quotaBytes, growthSeconds }) {
  if (!groups.length) return state("No groups found");
  const notes = [
    quotaBytes <= Number.MAX_SAFE_INTEGER && `The store uses ${size(usedBytes)} of its quota of ${size(quotaBytes)}.`,
    groupCount > groups.length && `These are ${groups.length} of ${groupCount} groups.`,
    growthSeconds && `Growth is that of the last ${Math.ceil(growthSeconds / 60)} min.`,
  ];
  return [
    element("p.muted", notes.filter(Boolean).join(" ")),
    table(["Resource or prefix", "Namespace", "Size", "Objects", "Budget", "Growth", "History"], groups.map(cells)),
  ];
}
