// The live timeline, with one row for each operation.

import { get, pause } from "./api.js";
import { difference } from "./diff.js";
import { namespaceField } from "./namespaces.js";
import { badge, checkbox, command, deferred, element, failure, field, filters, fullName, kindField, link, more, objectLink, state, time, timeField } from "./dom.js";

const POLL_MILLISECONDS = 2000;
/** The number of changes that fills a screen, and that at which the live part of the list starts over. */
const SCREEN_CHANGES = 100;
const LIVE_CHANGES = 2000;
/** The number of objects that an open operation shows at a time. */
const OBJECTS_SHOWN = 200;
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
  const [omissions, tally, offer] = [element("div"), element("p.muted"), element("div")];
  const request = { ...filter, controllers: filter.controllers || filter.all ? "mark" : "count" };
  // Newest first. The first page is read again after each change, because its operations may go on.
  let pages = [];
  let rows = new Map();

  async function read(position) {
    return { ...(await get("operations", { ...request, ...position })), backups: position.backups };
  }

  function draw() {
    const operations = pages.flatMap(({ items, backups }) => items.map((item) => ({ ...item, backups })));
    // An unchanged operation keeps its row, which the user may have opened.
    const key = ({ firstRevision, lastRevision, id, summary, consequences }) => [firstRevision, lastRevision, id, summary, consequences.length].join();
    rows = new Map(operations.map((operation) => [key(operation), rows.get(key(operation)) ?? operationRow(operation, filter)]));
    list.replaceChildren(...rows.values());

    const notices = pages.flatMap((page) => [omission(page), warning(page.gap), ...page.unlisted.map(tooLarge)]).filter(Boolean);
    omissions.replaceChildren(...new Map(notices.map((notice) => [notice.textContent, notice])).values());
    tally.replaceChildren(...leftOut(pages, filter));
    offer.replaceChildren(...periodOffer(operations, filter));
  }

  function drawEnd({ before, compactedRevision, isComplete, backupsBefore, backups }) {
    if (!before && !backupsBefore) {
      const beginning = `The ${filter.since ? "period" : "history"} begins here.`;
      return end.replaceChildren(element("p.muted", compactedRevision && !isComplete ? "Earlier changes are compacted." : beginning));
    }

    const source = { before: before ?? backupsBefore, backups: backups || !before };
    const shown = pages;
    end.replaceChildren(more(`Show older changes${source.backups ? " from the backups" : ""}`, async () => {
      const page = await read({ ...source, changes: source.backups ? 1 : SCREEN_CHANGES });
      // The list may have started over meanwhile.
      if (pages !== shown) return;
      pages.push(page);
      draw();
      drawEnd(page);
    }));
  }

  /** Shows only one page, and returns the revision after which it starts. */
  function startWith(page) {
    pages = [page];
    draw();
    drawEnd(page);
    return page.before ? page.before - 1 : page.compactedRevision;
  }

  async function follow(start) {
    for (let seen = pages[0].revision; ; ) {
      await pause(POLL_MILLISECONDS);
      const news = await get("history", { ...request, after: seen });
      seen = news.revision;
      if (news.isComplete && !news.items.length && !news.controllerChanges) continue;

      const page = await read({ after: start, changes: LIVE_CHANGES });
      if (page.isComplete) {
        pages[0] = page;
        draw();
      } else {
        // Too much has happened, or a compaction has reached the list. Start over rather than leave a gap.
        start = startWith(await read({ changes: SCREEN_CHANGES }));
      }
    }
  }

  const start = startWith(await read({ changes: SCREEN_CHANGES }));
  const hasEnded = new Date(filter.until) < new Date(Date.now() - CLOCK_TOLERANCE_MILLISECONDS);
  if (!hasEnded) follow(start).catch((error) => list.before(failure(error, HISTORY_HINT)));
  return [omissions, tally, offer, list, empty, end];
}

/** Says how many changes by controllers the pages of a list have left out. */
function leftOut(pages, filter) {
  const count = pages.reduce((sum, page) => sum + page.controllerChanges, 0);
  if (!count || filter.controllers || filter.all) return [];
  return [`${count} ${count === 1 ? "change" : "changes"} by controllers left out. `, link("changes", { ...filter, controllers: true }, "Show them")];
}

function tooLarge(revision) {
  return element("p.muted", `Revision ${revision} has too many changes to list. Filter by namespace or kind to see them.`);
}

/** Without a start, the list is no accident but the whole history, so it gets no command. Unlike times, revisions are exact. */
function periodOffer(operations, filter) {
  const undoable = operations.filter(({ byController }) => !byController);
  if (!filter.since || !undoable.length) return [];
  const { firstRevision, backups } = undoable.at(-1);
  const last = undoable.reduce((newest, { lastRevision }) => Math.max(newest, lastRevision), 0);
  const period = ["--revision", String(firstRevision - 1), "--until-revision", String(last)];
  return undoCommand("To undo what people and their tools did in this list:", [filter.resource, period], backups, filter);
}

/** Shows the command for the selected writes that match a filter. */
function undoCommand(caption, selection, backups, { namespace, user }) {
  const words = [...selection, namespace && ["-n", namespace], user && `--author=${user}`, backups && "--from-backups"];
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

/** Returns the row of an operation, which opens to its objects and its `undo` command. */
function operationRow({ id, summary, changes, consequences, firstRevision, lastRevision, time: moment, author, tool, backups }, filter) {
  const stamp = { revision: firstRevision === lastRevision ? lastRevision : `${firstRevision}–${lastRevision}`, time: moment, backups };
  stamp.author = author ?? (tool && { user: "unknown", manager: tool });
  const offer = () => id && [
    undoCommand("To undo this operation:", [id], backups, {}),
    moment && element("p.links", link("changes", { ...filter, since: moment.replace(/\.\d+Z$/, "Z") }, "Changes from here on")),
  ];
  if (firstRevision === lastRevision && changes.length === 1 && !consequences.length) return change(changes[0], stamp, offer);

  const actions = new Set(changes.map(({ action }) => action));
  const followed = consequences.length > 0 && element("span.muted", ` and ${consequences.length} by controllers`);
  const namespaces = [...new Set(changes.map(({ namespace }) => namespace).filter(Boolean))];
  const place = !filter.namespace && namespaces.length > 0 && element("span.muted", ` in ${namespaces.length > 1 ? `${namespaces.length} namespaces` : namespaces[0]}`);
  const size = badge(`${changes.length} ${changes.length === 1 ? "write" : "writes"}`, actions.size === 1 ? changes[0].action : "changed");
  return row([size, element("span.title", summary, place, followed)], stamp, async () => [
    offer(),
    objects(changes, backups),
    consequences.length > 0 && [element("p.caption", "What controllers did in consequence:"), objects(consequences, backups)],
  ]);
}

function objects(changes, backups) {
  const rest = changes.slice(OBJECTS_SHOWN);
  return [
    element("div.card", changes.slice(0, OBJECTS_SHOWN).map((each) => change(each, { ...each, backups }))),
    rest.length > 0 && more(`Show more of the other ${rest.length}`, async () => objects(rest, backups)),
  ];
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
  const node = element("details", element("summary", title, stamp));
  node.addEventListener("toggle", () => node.append(deferred(load)), { once: true });
  return node;
}
