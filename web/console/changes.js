// The live timeline, with one entry for each transaction.

import { get, pause } from "./api.js";
import { difference } from "./diff.js";
import { namespaceField } from "./namespaces.js";
import { badge, command, deferred, element, failure, field, filters, fullName, kindField, more, objectLink, state, time } from "./dom.js";

const POLL_MILLISECONDS = 2000;
const ENTRIES_MAX = 1000;
/** Pages can be short or empty. So many are read to find a screenful, before the user is asked. */
const PAGES_MAX = 10;
const SCREEN_ENTRIES = 25;
export const HISTORY_HINT = "History needs the verb “read” on history.keelson.dev, in the whole cluster or in the chosen namespace.";

export async function changesView(parameters) {
  const { items: kinds } = await get("search", { kinds: true });
  const { resource, user, all } = parameters;
  // A filter by kind or author asks for all of their changes.
  const bookkeeping = all || resource || user ? "" : "false";
  const filter = { resource, user, all, bookkeeping, namespace: namespaceOf(parameters, kinds) };
  const checkbox = element("input", { type: "checkbox", name: "all", value: "true", checked: Boolean(all) });
  return [
    element("h1", "Changes"),
    filters("changes", "Filter", namespaceField(parameters), kindField(kinds, resource),
      field("Author", "user", parameters, "Anyone"), element("label.check", checkbox, "Leases, Events, status updates and bookkeeping")),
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
  const omissions = element("div");

  async function read(position) {
    const page = await get("history", { ...filter, ...position });
    const notice = omission(page);
    if (notice && !omissions.textContent.includes(notice.textContent)) omissions.append(notice);
    return page;
  }

  function append({ items, before, compactedRevision, backupsBefore, backups, gap }, pages = 1, goal = list.children.length + SCREEN_ENTRIES) {
    list.append(...items.map((item) => entry({ ...item, backups })));
    if (!before && !backupsBefore) {
      return [warning(gap), element("p.muted", compactedRevision ? "Earlier changes are compacted." : "The history begins here.")];
    }

    const source = { before: before ?? backupsBefore, backups: backups || !before };
    const older = (...progress) => async () => {
      const last = list.lastChild;
      const page = await read(source);
      // The list may have started over meanwhile.
      return (!last || last.isConnected) && append({ ...page, backups: source.backups }, ...progress);
    };
    if (source.backups) return [warning(gap), more("Show older changes from the backups", older(PAGES_MAX))];
    return pages < PAGES_MAX && list.children.length < goal ? deferred(older(pages + 1, goal)) : more("Show older changes", older());
  }

  async function follow(after) {
    for (;;) {
      await pause(POLL_MILLISECONDS);
      const page = await read({ after });
      for (let pages = 1; page.before && pages < PAGES_MAX; pages++) {
        const { items, before } = await read({ after, before: page.before });
        Object.assign(page, { items: [...page.items, ...items], before });
      }
      after = page.revision;
      // If even more has happened, start over rather than leave a gap.
      if (page.before) list.replaceChildren();
      list.prepend(...page.items.map(entry));

      let { before, backups } = page;
      while (page.items.length && list.children.length > ENTRIES_MAX) {
        [before, backups] = [list.lastChild.revision + 1, list.lastChild.backups];
        list.lastChild.remove();
      }
      if (before) end.replaceChildren(element("div", append({ items: [], before, backups }, PAGES_MAX)));
    }
  }

  const first = await read();
  end.append(element("div", append(first)));
  follow(first.revision).catch((error) => list.before(failure(error, HISTORY_HINT)));
  return [omissions, list, empty, end];
}

/** Says what the server has left out of a page. */
export function omission({ omitted }) {
  return omitted && element("p.muted", `The list lacks ${omitted}.`);
}

/** Says that the backups lack some revisions. */
export function warning(gap) {
  return gap && element("p.muted", `Some changes may be missing: ${gap}.`);
}

/** Returns a name such as “ann as deployer (kubectl-edit)”. */
export function authorName({ user, impersonator, manager }) {
  return `${impersonator ? `${impersonator} as ` : ""}${user}${manager ? ` (${manager})` : ""}`;
}

function entry({ changes, count, applySet, tooLarge, ...stamp }) {
  if (count === 1 && !applySet) return change(changes[0], stamp);
  const size = tooLarge ? "too large to list" : `${count} ${count === 1 ? "object" : "objects"}`;
  const restored = applySet?.restores ? ` (back to version ${applySet.restores})` : "";
  const title = applySet
    ? [badge(applySet.restores ? "rollback" : "applied"), element("span.title", element("span.muted", "Apply set "), applySet.name, element("span.muted", ` version ${applySet.version}${restored}${stamp.author ? "" : ` by ${applySet.user}`}, ${size}`))]
    : [badge("batch"), element("span.title", `One transaction, ${size}`)];
  return row(title, stamp, async () => [
    element("div.card", changes.map((each) => change(each, stamp))),
    count > changes.length && element("p.muted", `And ${count - changes.length} more. Filter by namespace or kind to see them.`),
  ]);
}

/** Returns a row that opens to the diff of one change. */
export function change(object, stamp) {
  const { action, kind, resource, namespace, name } = object;
  const version = { resource, namespace, name, revision: object.revision ?? stamp.revision, backups: stamp.backups };
  const title = [badge(action), element("span.title", element("span.muted", `${kind} `), fullName(object))];
  return row(title, stamp, async () => [
    action === "deleted" && command("keelsonctl", "kube", "recover", `${resource}/${name}`, ...(namespace ? ["-n", namespace] : [])),
    changeDifference(await get("history", version), version),
    element("p.links", objectLink(version, "This version"), action !== "deleted" && objectLink({ resource, namespace, name }, "Current object")),
  ]);
}

/** Returns the diff of a change, or a button that reads it from the backups if the store lacks the previous version. */
export function changeDifference(found, version) {
  if (!found.backupsBefore) return difference(found);
  return more("Read the change from the backups", async () => difference(await get("history", { ...version, backups: true })));
}

function row(title, { revision, time: moment, author, backups }, load) {
  const stamp = element("span.muted.stamp", author && element("span.author", authorName(author), " · "), time(moment), ` · revision ${revision}`);
  const node = element("details", { revision, backups }, element("summary", title, stamp));
  node.addEventListener("toggle", () => node.append(deferred(load)), { once: true });
  return node;
}
