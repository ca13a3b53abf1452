// The keys of the etcd API as a tree, and the page of one key with its versions.

import { get } from "./api.js";
import { row } from "./changes.js";
import { difference } from "./diff.js";
import { badge, deferred, element, field, filters, link, more, state, table } from "./dom.js";

const PREFIX_HINT = "The etcd API lists a prefix only if you may read all of it. Enter one that your roles allow, or check --user.";
const KEY_HINT = "The etcd API decides on keys, by the user in --user or --cert.";

export function keysView({ prefix = "", key }, _, { endpoints }) {
  if (!endpoints) {
    return [
      element("h1", "Keys"),
      state("Keys need the etcd API", "A kubeconfig gives no right to them. Start “keelsonctl kube ui --endpoints URL --kubeconfig FILE”, with --user or --cert if the etcd API has authentication."),
    ];
  }
  if (key) return [element("h1.key", element("span.muted", "Key "), path(key)), deferred(() => keyPage(key), KEY_HINT)];
  return [
    element("h1", "Keys ", element("span.muted", `at ${endpoints}`)),
    filters("keys", "Show", field("Prefix", "prefix", { prefix })),
    prefix && element("p.key", link("keys", {}, "All keys"), " › ", path(prefix)),
    deferred(() => entries(prefix), PREFIX_HINT),
    prefix && !prefix.endsWith("/") && element("p", link("keys", { key: prefix }, "Show the key of this name"), ", also if it is deleted."),
    ["", "/"].includes(prefix) && element("p.muted", "Kubernetes objects in /registry/ and Keelson’s own keys in /keelson/ are left out."),
  ];
}

/** Returns a key or a prefix, in which each folder is a link. */
function path(text) {
  const names = text.split(/(?<=\/)/);
  return names.map((name, index) => (name.endsWith("/") ? link("keys", { prefix: names.slice(0, index + 1).join("") }, name) : name));
}

async function entries(prefix, position) {
  const page = await get("keys", { prefix, continue: position });
  const cells = ({ name, key, prefix: folder, version, revision, lease }) => [
    element("span.key", folder ? link("keys", { prefix: folder }, name.endsWith("/") ? name : `${name}…`) : link("keys", { key }, name || key)),
    version?.toLocaleString(), revision?.toString(), lease,
  ];
  const empty = position ? element("p.muted", "There are no more.") : state("No keys");
  return [
    page.items.length ? table(["Name", "Version", "Revision", "Lease"], page.items.map(cells)) : !page.continue && empty,
    page.continue && more("Show more", () => entries(prefix, page.continue)),
  ];
}

async function keyPage(key) {
  const page = await get("keys", { key });
  const [newest] = page.items;
  if (!newest) return state("Not found", "Neither the store nor its history has this key.");
  return [
    element("h2", newest.action === "deleted" ? "Value before the deletion" : "Value"),
    deferred(async () => value(await get("keys", { key, revision: newest.revision }))),
    element("h2", "Versions"), versions(key, page),
  ];
}

function value(found) {
  return [found.bytes > 0 && element("pre.value", found.text), size(found)];
}

function size({ bytes, shownBytes }) {
  const cut = shownBytes < bytes ? `, of which the first ${shownBytes.toLocaleString()} are shown` : "";
  return element("p.muted", `${bytes.toLocaleString()} ${bytes === 1 ? "byte" : "bytes"}${cut}.`);
}

function versions(key, { items, before, isCompacted }) {
  const version = ({ action, ...stamp }) => row([badge(action), element("span.title")], stamp, () => change(key, stamp.revision));
  const label = items.at(-1)?.action === "created" ? "Look for versions before this creation" : "Show older versions";
  return [
    element("div.card", items.map(version)),
    before
      ? more(label, async () => versions(key, await get("keys", { key, before })))
      : element("p.muted", isCompacted ? "Earlier versions are compacted." : "The history has no earlier version."),
  ];
}

async function change(key, revision) {
  const found = await get("keys", { key, revision });
  if (found.diff) return [difference({ diff: found.diff, yaml: found.text }), size(found)];
  return [element("p.muted", found.diff === "" ? "The lines shown have not changed." : "The previous version is compacted."), value(found)];
}
