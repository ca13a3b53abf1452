// The namespace picker.

import { getIfAllowed } from "./api.js";
import { element, field } from "./dom.js";

let known = { items: [] };

/** Reads all namespaces, or else those in which the user has rights. Returns the latter, if any. */
export async function loadNamespaces() {
  const all = await getIfAllowed("search", { resource: "namespaces" });
  known = all ?? (await getIfAllowed("search", { namespaces: true })) ?? { items: [] };
  return all ? [] : known.items.map(({ name }) => name);
}

/** Returns a menu, or a text field with suggestions if there are too many namespaces, or none is known. */
export function namespaceField({ namespace = "" }, all = "All namespaces") {
  const names = known.items.map(({ name }) => name);
  if (known.continue || !names.length) {
    const label = field("Namespace", "namespace", { namespace }, all);
    label.querySelector("input").setAttribute("list", "namespaces");
    label.append(element("datalist", { id: "namespaces" }, names.map((name) => new Option(name))));
    return label;
  }
  const options = [...new Set(["", ...names, namespace])].map((name) => new Option(name || all, name, false, name === namespace));
  return element("label", "Namespace", element("select", { name: "namespace" }, options));
}
