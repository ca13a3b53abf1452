// The kinds with their counts, the search, and the page of one object.

import { get } from "./api.js";
import { HISTORY_HINT, authorName, change, changeDifference, namespaceOf, omission, warning } from "./changes.js";
import { namespaceField } from "./namespaces.js";
import { badge, deferred, element, field, filters, fullName, kindField, link, more, objectLink, state, table, time } from "./dom.js";

const BUILT_IN_HEADINGS = ["Workloads", "Core", "Other Kubernetes groups"];

export async function objectsView(parameters) {
  const { items: kinds } = await get("search", { kinds: true });
  if (parameters.name) return objectPage(parameters, kinds);
  const { text, resource } = parameters;
  const filter = { text, resource, columns: Boolean(resource), namespace: namespaceOf(parameters, kinds) };
  return [
    element("h1", "Objects"),
    filters("objects", "Search", field("Name contains", "text", parameters),
      namespaceField(parameters), kindField(kinds, resource)),
    deferred(() => (text || resource ? search(filter, state("No objects match")) : counts(filter))),
  ];
}

/** Shows the kinds that have objects. */
async function counts(filter) {
  const { namespace } = filter;
  const page = await get("search", { kinds: true, counts: true, namespace });
  if (!page.items.length) return omission(page) ?? noKindAllowed();

  const present = page.items.filter(({ count }) => count).sort((left, right) => left.kind.localeCompare(right.kind));
  const groups = Map.groupBy(present, ({ resource }) => heading(resource));
  const tile = ({ kind, resource, count }) => link("objects", { namespace, resource }, kind, element("span", count.toLocaleString()));
  const section = (title) => [element("h2", title), element("div.kinds", groups.get(title).map(tile))];
  const titles = [...new Set([...BUILT_IN_HEADINGS, ...[...groups.keys()].sort()])].filter((title) => groups.has(title));
  return [
    titles.length ? titles.map(section) : state("No objects"),
    omission(page) ?? (page.deniedKinds && element("p.muted", `${page.deniedKinds} kinds were not counted, because you may not list them.`)),
  ];
}

/** Kubernetes has many groups with one kind each, so only other groups get a heading of their own. */
function heading(resource) {
  const [workloads, core, others] = BUILT_IN_HEADINGS;
  const group = resource.split(".").slice(1).join(".");
  if (resource === "pods" || ["apps", "autoscaling", "batch", "policy"].includes(group)) return workloads;
  if (!group) return core;
  return group.endsWith(".k8s.io") ? others : group;
}

const noKindAllowed = () => state("Access denied", "You may not list any kind here. Choose a namespace in which you have rights.");

const objectTable = (objects) => table(["Name", "Kind", "Namespace"],
  objects.map((object) => [object.resource ? objectLink(object) : object.name, object.kind, object.namespace]));

/** Shows objects of one kind with the columns of `kubectl get`. */
function kindTable({ columns, items }) {
  const isNamespaced = Boolean(items[0].namespace);
  const others = [...columns.keys()].filter((index) => columns[index] !== "NAME");
  const titles = others.map((index) => columns[index]);
  return table(["NAME", ...(isNamespaced ? ["NAMESPACE"] : []), ...titles],
    items.map((object) => [objectLink(object), ...(isNamespaced ? [object.namespace] : []), ...others.map((index) => object.cells?.[index])]));
}

async function search(filter, empty) {
  let page = await get("search", filter);
  while (!page.items.length && page.continue) page = await get("search", { ...filter, continue: page.continue });
  if (!page.searchedKinds) return omission(page) ?? noKindAllowed();
  return [
    page.items.length ? (page.columns ? kindTable(page) : objectTable(page.items)) : empty,
    page.continue
      ? more("Search further", () => search({ ...filter, continue: page.continue }, element("p.muted", "There are no more.")))
      : !page.omitted && page.deniedKinds && element("p.muted", `${page.deniedKinds} kinds were not searched, because you may not list them.`),
    omission(page),
  ];
}

function objectPage({ resource, namespace, name, revision, backups }, kinds) {
  const type = kinds.find((kind) => kind.resource === resource);
  if (!type) return state("Not found", `The cluster has no resource “${resource}”.`);
  const object = { resource, namespace, name };
  return [
    element("h1", element("span.muted", `${type.kind} `), fullName(object)),
    element("p.links", link("access", { verb: "read", resource: `${resource}/${name}/`, namespace }, "Who can read it?"),
      revision && objectLink(object, "Current object")),
    revision ? deferred(() => past({ ...object, revision, backups }), HISTORY_HINT) : deferred(() => current(object, type, kinds)),
    element("h2", revision ? "Earlier versions" : "Versions"),
    deferred(() => versions(object, type.kind, revision, backups), HISTORY_HINT),
  ];
}

async function past(version) {
  const found = await get("history", version);
  return [
    element("h2", `The change in revision ${found.revision}, `, time(found.time), found.author && `, by ${authorName(found.author)}`),
    changeDifference(found, version),
    element("h2", "YAML"), element("pre", found.yaml),
  ];
}

async function current({ resource, namespace, name }, { apiVersion }, kinds) {
  const { yaml, metadata } = await get("object", { apiVersion, plural: resource.split(".")[0], namespace, name });
  const group = (version) => version.split("/").at(-2);
  const owners = (metadata.ownerReferences ?? []).map((owner) => {
    const type = kinds.find((each) => each.kind === owner.kind && group(each.apiVersion) === group(owner.apiVersion));
    return { name: String(owner.name), kind: String(owner.kind), resource: type?.resource, namespace: type?.namespaced && namespace };
  });
  const none = () => element("p.muted", "None.");
  const dependents = () => search({ namespace, owner: metadata.uid }, none());
  return [
    element("p.labels", Object.entries(metadata.labels ?? {}).map(([key, value]) => badge(`${key}=${value}`, "label"))),
    element("div.columns",
      element("section", element("h2", "YAML"), element("pre", yaml)),
      element("section", element("h2", "Owners"), owners.length ? objectTable(owners) : none(), element("h2", "Dependents"),
        // A cluster-scoped object can own anything, and reading every object is expensive.
        namespace ? deferred(dependents) : more("Search all namespaces", dependents))),
  ];
}

async function versions(object, kind, before, backups) {
  const page = await get("history", { ...object, before, backups });
  const next = page.before ?? (page.backupsBefore && Math.min(page.backupsBefore, page.items.at(-1)?.revision ?? before ?? Infinity));
  if (!page.items.length && !next) {
    return element("p.muted", "None. Deleted objects are under ", link("changes", { ...object, name: "", controllers: true }, "Changes"), ".");
  }
  const usesBackups = backups || !page.before;
  return [
    element("div.card", page.items.map((version) => change({ ...object, kind, action: version.action }, { ...version, backups }))),
    warning(page.gap),
    next && more(`Show older versions${usesBackups ? " from the backups" : ""}`, () => versions(object, kind, next, usesBackups)),
  ];
}
