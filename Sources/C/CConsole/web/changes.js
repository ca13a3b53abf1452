// The live timeline, with one entry for each transaction.

import { get, pause } from "./api.js";
import { difference } from "./diff.js";
import { namespaceField } from "./namespaces.js";
import { badge, command, deferred, element, failure, filters, fullName, kindField, more, objectLink, state, time } from "./dom.js";

const POLL_MILLISECONDS = 2000;
const ENTRIES_MAX = 1000;
/** Pages can be short or empty. So many are read to find a screenful, before the user is asked. */
const PAGES_MAX = 10;
const SCREEN_ENTRIES = 25;
export const HISTORY_HINT = "History needs the verb “read” on history.keelson.dev, in the whole cluster or in the chosen namespace.";

export async function changesView(parameters) {
  const { items: kinds } = await get("search", { kinds: true });
  const { resource, all } = parameters;
  const filter = { resource, all, namespace: namespaceOf(parameters, kinds) };
  const checkbox = element("input", { type: "checkbox", name: "all", value: "true", checked: Boolean(all) });
  return [
    element("h1", "Changes"),
    filters("changes", "Filter", namespaceField(parameters), kindField(kinds, resource),
      element("label.check", checkbox, "Leases, Events and status updates")),
    deferred(() => timeline(filter), HISTORY_HINT),
  ];
}

/** Returns the namespace of a filter, which does not apply to a cluster-scoped kind. */
export function namespaceOf({ namespace, resource }, kinds) {
  return kinds.some((kind) => kind.resource === resource && !kind.namespaced) ? "" : namespace;
}

async function timeline(filter) {
  const list = element("div.card.timeline");
  const [empty, end] = [state("No changes", "New ones appear here as they happen."), element("div")];

  function append({ items, before, compactedRevision }, pages = 1, goal = list.children.length + SCREEN_ENTRIES) {
    list.append(...items.map(entry));
    if (!before) return element("p.muted", compactedRevision ? "Earlier changes are compacted." : "The history begins here.");

    const older = (...progress) => async () => {
      const last = list.lastChild;
      const page = await get("history", { ...filter, before });
      // The list may have started over meanwhile.
      return (!last || last.isConnected) && append(page, ...progress);
    };
    return pages < PAGES_MAX && list.children.length < goal ? deferred(older(pages + 1, goal)) : more("Show older changes", older());
  }

  async function follow(after) {
    for (;;) {
      await pause(POLL_MILLISECONDS);
      const page = await get("history", { ...filter, after });
      for (let pages = 1; page.before && pages < PAGES_MAX; pages++) {
        const { items, before } = await get("history", { ...filter, after, before: page.before });
        Object.assign(page, { items: [...page.items, ...items], before });
      }
      after = page.revision;
      // If even more has happened, start over rather than leave a gap.
      if (page.before) list.replaceChildren();
      list.prepend(...page.items.map(entry));

      let { before } = page;
      while (page.items.length && list.children.length > ENTRIES_MAX) {
        before = list.lastChild.revision + 1;
        list.lastChild.remove();
      }
      if (before) end.replaceChildren(append({ items: [], before }, PAGES_MAX));
    }
  }

  const first = await get("history", filter);
  end.append(append(first));
  follow(first.revision).catch((error) => list.before(failure(error, HISTORY_HINT)));
  return [list, empty, end];
}

function entry({ changes, count, applySet, tooLarge, ...stamp }) {
  if (count === 1 && !applySet) return change(changes[0], stamp);
  const size = tooLarge ? "too large to list" : `${count} ${count === 1 ? "object" : "objects"}`;
  const title = applySet
    ? [badge("applied"), element("span.title", element("span.muted", "Apply set "), applySet.name, element("span.muted", ` version ${applySet.version} by ${applySet.user}, ${size}`))]
    : [badge("batch"), element("span.title", `One transaction, ${size}`)];
  return row(title, stamp, async () => [
    element("div.card", changes.map((each) => change(each, stamp))),
    count > changes.length && element("p.muted", `And ${count - changes.length} more. Filter by namespace or kind to see them.`),
  ]);
}

/** Returns a row that opens to the diff of one change. */
export function change(object, stamp) {
  const { action, kind, resource, namespace, name } = object;
  const version = { resource, namespace, name, revision: object.revision ?? stamp.revision };
  const title = [badge(action), element("span.title", element("span.muted", `${kind} `), fullName(object))];
  return row(title, stamp, async () => [
    action === "deleted" && command("keelsonctl", "kube", "recover", `${resource}/${name}`, ...(namespace ? ["-n", namespace] : [])),
    difference(await get("history", version)),
    element("p.links", objectLink(version, "This version"), action !== "deleted" && objectLink({ resource, namespace, name }, "Current object")),
  ]);
}

function row(title, { revision, time: moment }, load) {
  const summary = element("summary", title, element("span.muted.stamp", time(moment), ` · revision ${revision}`));
  const node = element("details", { revision }, summary);
  node.addEventListener("toggle", () => node.append(deferred(load)), { once: true });
  return node;
}
