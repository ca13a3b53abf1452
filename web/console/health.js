// The member's problems, what the backups can restore, and the members' releases.

import { get, pause } from "./api.js";
import { badge, deferred, element, failure, state, table, time } from "./dom.js";

const POLL_MILLISECONDS = 2000;
const DRILLS_MAX = 10;
const HINT = "The ClusterRole keelson:backup-viewer allows this view.";

export function healthView() {
  return [element("h1", "Backups and health"), deferred(async () => {
    const node = element("div");
    follow(node, await get("health")).catch((error) => node.replaceChildren(failure(error, HINT)));
    return node;
  }, HINT)];
}

async function follow(node, health) {
  for (let shown; ; health = await get("health")) {
    // Redrawing drops the user's selection, so it waits for a change or the next minute.
    const next = JSON.stringify([health, new Date().getMinutes()]);
    if (next !== shown) {
      const archive = [element("h2", "Restorable times"), backups(health.archive)];
      node.replaceChildren(element("div", problems(health.problems), ...archive, health.upgrade && releases(health.upgrade)));
    }
    shown = next;
    await pause(POLL_MILLISECONDS);
  }
}

function problems(all) {
  const problem = ({ level, title, advice }) => element("article", badge(level), " ", element("strong", title), element("div.muted", advice));
  return element("div.card", all.length ? all.map(problem) : element("article", badge("healthy"), " This member reports no problems."));
}

function releases({ members, summary }) {
  const cells = ({ id, name, reachable, release, newestLevel }) => [
    name || id, reachable ? release : badge("no response", "warning"), newestLevel?.toString(),
  ];
  const sentence = summary.split("`").map((part, index) => (index % 2 ? element("code", part) : part));
  return [element("h2", "Releases"), table(["Member", "Release", "Newest feature level"], members.map(cells)), element("p.muted", sentence)];
}

function backups(archive) {
  if (!archive) return state("Continuous backups are off", "Start the members with --backup-target.");
  if (archive.error) return state("The backups are unknown", archive.error);
  if (!archive.timelines) return element("p.muted", { ariaBusy: "true" }, "Listing the backup target…");

  const restorable = archive.timelines.filter(({ ranges }) => ranges.length).sort((left, right) => right.current - left.current);
  const drills = archive.timelines.flatMap((each) => each.drills).sort((left, right) => right.time.localeCompare(left.time));
  const result = ({ passed }) => (passed ? badge("passed", "healthy") : badge("failed", "error"));
  const times = restorable.length ? element("div.card", restorable.map(timeline)) : state("Nothing can be restored yet");
  if (archive.local) return [times, element("p.muted", "These backups are local. They survive the member’s disk only with --backup-target.")];

  return [
    times,
    element("h2", "Restore drills"),
    drills.length ? table(["Time", "Result"], drills.slice(0, DRILLS_MAX).map((drill) => [time(drill.time), result(drill)])) : state("No drill has run yet"),
  ];
}

function timeline({ id, current, ranges, backups: fullBackups }) {
  const start = Date.parse(ranges[0].from);
  const length = Math.max(Date.now(), Date.parse(ranges.at(-1).to), start + 1) - start;
  const mark = (kind, from, to) => {
    const node = element(`span.${kind}`, { title: from === to ? from : `${from} to ${to}` });
    node.style.left = `${(100 * (Date.parse(from) - start)) / length}%`;
    node.style.width = `${(100 * (Date.parse(to) - Date.parse(from))) / length}%`;
    return node;
  };
  return element("article",
    element("strong", `Timeline ${id} `), badge(current ? "current" : "earlier", current ? "applied" : "label"),
    element("div.bar", { ariaHidden: "true" }, ranges.map(({ from, to }) => mark("range", from, to)), fullBackups.map((at) => mark("backup", at, at))),
    element("div.axis.muted", time(ranges[0].from), "now"),
    element("ul", ranges.map(({ from, to }) => element("li", time(from), from !== to && [" to ", time(to)]))),
    element("div.muted", "Marks are full backups. A range ends with its last change: an idle store uploads nothing."));
}
