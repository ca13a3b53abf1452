// The diff of one change, with the parts of the object that explain it.

import { element } from "./dom.js";

const CONTEXT_LINES = 3;
/** A longer list item, such as a container, shows only its own scalar fields. */
const ITEM_LINES_MAX = 40;

/** Shows a version from the history API, which has the object's YAML and a unified diff. */
export function difference({ diff, yaml }) {
  if (!diff) return element("p.muted", diff === "" ? "Only bookkeeping fields have changed." : "The previous version is compacted.");
  const lines = merged(diff, yaml);
  const shown = relevant(lines);
  const draw = (line) => element({ "+": "ins", "-": "del" }[line[0]] ?? "span", `${line}\n`);

  const parts = [];
  for (let start = 0, end = 0; start < lines.length; start = end) {
    while (end < lines.length && shown.has(end) === shown.has(start)) end++;
    const run = lines.slice(start, end);
    const onclick = ({ target }) => target.replaceWith(...run.map(draw));
    parts.push(shown.has(start) || run.length === 1 ? run.map(draw) : element("button.fold", { onclick }, `⋯ ${run.length} unchanged lines`));
  }
  return element("pre.diff", parts);
}

/** Returns all lines of both versions, each behind its mark. */
function merged(diff, yaml) {
  const hunks = diff.replace(/\n$/, "").split("\n").slice(2);
  // The YAML of a deletion is the former object, all of which the diff has.
  const after = hunks[0].endsWith("+0,0 @@") ? [] : yaml.replace(/\n$/, "").split("\n");
  const lines = [];
  let next = 0;
  const keepUntil = (end) => {
    while (next < end) lines.push(` ${after[next++]}`);
  };
  for (const line of hunks) {
    if (line[0] === "@") {
      keepUntil(Number(line.match(/\+(\d+)/)[1]) - 1);
    } else {
      lines.push(line);
      if (line[0] !== "-") next++;
    }
  }
  keepUntil(after.length);
  return lines;
}

/** Returns the indices of the changed lines, their neighbours, their parents, and the list items that they are in. */
function relevant(lines) {
  // A list is not indented below its key, so its dashes count as half a level.
  const depths = lines.map((line) => line.slice(1).match(/^ *(-(?= |$))?/)[0].length);
  const isItem = (index) => depths[index] % 2 === 1;
  const [shown, explained, parents] = [new Set(), new Set(), []];

  function showItem(start) {
    let end = start + 1;
    while (depths[end] > depths[start]) end++;
    for (let index = start; index < end; index++) {
      const isOwnScalar = depths[index] === depths[start] + 1 && !lines[index].endsWith(":");
      if (isOwnScalar || end - start <= ITEM_LINES_MAX) shown.add(index);
    }
  }

  lines.forEach((line, index) => {
    while (depths[parents.at(-1)] >= depths[index]) parents.pop();
    parents.push(index);
    if (line[0] === " ") return;
    for (let offset = -CONTEXT_LINES; offset <= CONTEXT_LINES; offset++) shown.add(index + offset);
    for (const parent of parents.filter((each) => !explained.has(each))) {
      explained.add(parent);
      shown.add(parent);
      if (isItem(parent)) showItem(parent);
    }
  });
  return shown;
}
