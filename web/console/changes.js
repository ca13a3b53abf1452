// The live timeline, with one entry for each transaction.

import { get, pause } from "./api.js";
import { difference } from "./diff.js";
import { namespaceField } from "./namespaces.js";
import { badge, checkbox, command, deferred, element, failure, field, filters, fullName, kindField, link, more, objectLink, state, time, timeField } from "./dom.js";

const POLL_MILLISECONDS = 2000;
const ENTRIES_MAX = 1000;
/** Pages can be short or empty. So many are read to find a screenful, before the user is asked. */
const PAGES_MAX = 10;
const SCREEN_ENTRIES = 25;
/** How far the leader's clock may be behind the browser's. */
const CLOCK_TOLERANCE_MILLISECONDS = 60_000;
export const HISTORY_HINT = "History needs the verb “read” on history.keelson.dev, in the whole cluster or in the chosen namespace.";

export async function changesView(parameters) {
  const { items: kinds } = await get("search", { kinds: true });
  const { resource, user, since, until, controllers, all } = parameters;
  const filter = { namespace: namespaceOf(parameters, kinds), resource, user, since, until, controllers, all };
  return [
    element("h1", "Changes"),
    filters("changes", "Filter", namespaceField(parameters), kindField(kinds, resource), field("Author", "user", parameters, "Anyone"),
      timeField("From", "since", parameters), timeField("To", "until", parameters),
      checkbox("Controllers", "controllers", controllers || all), checkbox("Leases, Events and status updates", "all", all)),
    deferred(() => timeline(filter), HISTORY_HINT),
  ];
}

/** Returns the namespace of a filter, which does not apply to a cluster-scoped kind. */
export function namespaceOf({ namespace, resource }, kinds) {
  return kinds.some((kind) => kind.resource === resource && !kind.namespaced) ? "" : namespace;
}

async function timeline(filter) {
  const list = element("div.card.timeline");
  const [empty, end] = [state("No changes", !filter.until && "New ones appear here as they happen."), element("div")];
  const [omissions, offer] = [element("div"), element("div")];
  const tally = controllerTally(filter);
  const request = { ...filter, controllers: filter.controllers || filter.all ? "mark" : "count" };
  const entries = (items, backups) => items.map((item) => entry({ ...item, backups }, filter));

  async function read(position) {
    const page = await get("history", { ...request, ...position });
    tally.add(page, position);
    const notice = omission(page);
    if (notice && !omissions.textContent.includes(notice.textContent)) omissions.append(notice);
    return page;
  }

  /** Without a start, the list is no accident but the whole history, so it gets no command. */
  function offerUndo() {
    const rows = [...list.children].filter((node) => node.undoable);
    if (!filter.since || !rows.length) return offer.replaceChildren();
    const writes = { first: rows.at(-1).undoable.first, last: rows[0].undoable.last, backups: rows.at(-1).backups };
    offer.replaceChildren(...undoCommand("To undo what people and their tools did in this list:", writes, filter));
  }

  function append({ items, before, compactedRevision, isComplete, backupsBefore, backups, gap }, pages = 1, goal = list.children.length + SCREEN_ENTRIES) {
    list.append(...entries(items, backups));
    offerUndo();
    if (!before && !backupsBefore) {
      const beginning = `The ${filter.since ? "period" : "history"} begins here.`;
      return [warning(gap), element("p.muted", compactedRevision && !isComplete ? "Earlier changes are compacted." : beginning)];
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
      const counted = tally.count;
      const page = await read({ after });
      for (let pages = 1; page.before && pages < PAGES_MAX; pages++) {
        const { items, before } = await read({ after, before: page.before });
        Object.assign(page, { items: [...page.items, ...items], before });
      }
      after = page.revision;
      // If even more has happened, start over rather than leave a gap.
      if (page.before) {
        list.replaceChildren();
        tally.startOver(counted);
      }
      list.prepend(...entries(page.items));
      if (page.items.length) offerUndo();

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
  const hasEnded = new Date(filter.until) < new Date(Date.now() - CLOCK_TOLERANCE_MILLISECONDS);
  if (!hasEnded) follow(first.revision).catch((error) => list.before(failure(error, HISTORY_HINT)));
  return [omissions, tally.node, offer, list, empty, end];
}

/** Adds up how many changes by controllers the pages of a list have left out, and says so. */
function controllerTally(filter) {
  const node = element("p.muted");
  let oldest = Infinity;

  function draw() {
    if (filter.controllers || filter.all) return;
    if (!tally.count) return node.replaceChildren();
    const changes = `${tally.count} ${tally.count === 1 ? "change" : "changes"}`;
    node.replaceChildren(`${changes} by controllers left out. `, link("changes", { ...filter, controllers: true }, "Show them"));
  }

  const tally = {
    node,
    count: 0,
    add({ controllerChanges, before }, position = {}) {
      // A long list drops its oldest rows, and reads them again on demand.
      if (position.after || (position.before ?? 0) <= oldest) tally.count += controllerChanges ?? 0;
      if (!position.after) oldest = Math.min(oldest, before ?? position.before ?? Infinity);
      draw();
    },
    startOver(dropped) {
      tally.count -= dropped;
      oldest = Infinity;
      draw();
    },
  };
  return tally;
}

/** Shows the command for the writes of a range of revisions that match a filter. Unlike times, revisions are exact. */
function undoCommand(caption, { first, last, backups }, { resource, namespace, user }) {
  const range = ["--revision", String(first - 1), "--until-revision", String(last)];
  const words = [resource, range, namespace && ["-n", namespace], user && `--author=${user}`, backups && "--from-backups"];
  return [element("p.caption", caption), command("kube undo", ...words)];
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

/** Returns the row of a transaction. With the filter that has selected its changes, it offers to undo them. */
function entry({ changes, count, applySet, tooLarge, ...stamp }, filter) {
  // `undo` leaves the work of controllers to them.
  const isUndoable = count > changes.length || changes.some((each) => !each.byController);
  const undoable = isUndoable && { first: changes[0].revision, last: stamp.revision, backups: stamp.backups };
  const offer = () => undoable && [
    undoCommand("To undo this change:", undoable, filter),
    stamp.time && element("p.links", link("changes", { ...filter, since: stamp.time.replace(/\.\d+Z$/, "Z") }, "Changes from here on")),
  ];
  const node = count === 1 && !applySet ? change(changes[0], stamp, offer) : batch({ changes, count, applySet, tooLarge }, stamp, offer);
  return Object.assign(node, { undoable });
}

function batch({ changes, count, applySet, tooLarge }, stamp, offer) {
  const size = tooLarge ? "too large to list" : `${count} ${count === 1 ? "object" : "objects"}`;
  const restored = applySet?.restores ? ` (back to version ${applySet.restores})` : "";
  const title = applySet
    ? [badge(applySet.restores ? "rollback" : "applied"), element("span.title", element("span.muted", "Apply set "), applySet.name, element("span.muted", ` version ${applySet.version}${restored}${stamp.author ? "" : ` by ${applySet.user}`}, ${size}`))]
    : [badge("batch"), element("span.title", `One transaction, ${size}`)];
  return row(title, stamp, async () => [
    offer(),
    element("div.card", changes.map((each) => change(each, stamp))),
    count > changes.length && element("p.muted", `And ${count - changes.length} more. Filter by namespace or kind to see them.`),
  ]);
}

/** Returns a row that opens to the diff of one change. */
export function change(object, stamp, offer) {
  const { action, kind, resource, namespace, name } = object;
  const version = { resource, namespace, name, revision: object.revision ?? stamp.revision, backups: stamp.backups };
  const title = [badge(action), element("span.title", element("span.muted", `${kind} `), fullName(object))];
  return row(title, stamp, async () => [
    action === "deleted" && [
      element("p.caption", "To bring back this object:"),
      command("kube recover", `${resource}/${name}`, namespace && ["-n", namespace], stamp.backups && "--from-backups"),
    ],
    offer?.(),
    changeDifference(await get("history", version), version),
    element("p.links", objectLink(version, "This version"), action !== "deleted" && objectLink({ resource, namespace, name }, "Current object")),
  ]);
}

/** Returns the diff of a change, or a button that reads it from the backups if the store lacks the previous version. */
export function changeDifference(found, version) {
  if (!found.backupsBefore) return difference(found);
  return more("Read the change from the backups", async () => difference(await get("history", { ...version, backups: true })));
}

/** Returns the row of a revision, which opens to the result of `load`. */
export function row(title, { revision, time: moment, author, backups }, load) {
  const stamp = element("span.muted.stamp", author && element("span.author", authorName(author), " · "), time(moment), ` · revision ${revision}`);
  const node = element("details", { revision, backups }, element("summary", title, stamp));
  node.addEventListener("toggle", () => node.append(deferred(load)), { once: true });
  return node;
}
