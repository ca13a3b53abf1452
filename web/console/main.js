// Routing, the theme and the keyboard. The address holds the whole state of a view.

import { accessView } from "./access.js";
import { get, getIfAllowed, leaveView, query, takeToken } from "./api.js";
import { changesView } from "./changes.js";
import { deferred, directCommands, state } from "./dom.js";
import { healthView } from "./health.js";
import { keysView } from "./keys.js";
import { loadNamespaces } from "./namespaces.js";
import { objectsView } from "./objects.js";
import { setsView } from "./sets.js";
import { storageView } from "./storage.js";

const views = new Map(Object.entries({
  changes: changesView, objects: objectsView, access: accessView, health: healthView, storage: storageView, sets: setsView, keys: keysView,
}));
const main = document.querySelector("main");
const tabs = [...document.querySelectorAll("nav a")];
let session;

async function load(view, parameters, section) {
  if (!views.has(view)) return state("There is no such page");
  session ??= await get("session");
  if (!session.commands) return loadWithoutKubeconfig(view, parameters);
  directCommands(session);
  document.getElementById("user").textContent = session.username;
  document.getElementById("cluster").textContent = session.cluster;
  const own = await loadNamespaces();
  if (!session.hasStarted && ["", "#/changes"].includes(location.hash)) {
    history.replaceState(null, "", await home(session.namespace, own));
    session.hasStarted = true;
    return render();
  }
  session.hasStarted = true;
  for (const tab of tabs) tab.hash = tab.hash.split("?")[0] + query({ namespace: parameters.namespace });
  return views.get(view)(parameters, section, session);
}

/** A console that has only the etcd API shows only keys. */
function loadWithoutKubeconfig(view, parameters) {
  for (const tab of tabs) tab.hidden = tab.hash !== "#/keys";
  document.getElementById("view-keys").hidden = true;
  if (view === "keys") return keysView(parameters, undefined, session);
  history.replaceState(null, "", "#/keys");
  return render();
}

/** Returns the first page: the changes or else the objects, in a namespace in which the user has rights. */
async function home(preferred, own) {
  const namespace = !own.length || own.includes(preferred) ? preferred : own[0];
  const view = (await getIfAllowed("history", { namespace })) ? "changes" : "objects";
  return `#/${view}${query({ namespace })}`;
}

function render() {
  takeToken();
  leaveView();
  const [path, search] = (location.hash.slice(2) || "changes").split("?");
  const [view, section] = path.split("/");
  for (const tab of tabs) tab.ariaCurrent = tab.hash.split("?")[0] === `#/${view}` ? "page" : null;
  document.title = `${tabs.find((tab) => tab.ariaCurrent)?.textContent ?? "Not found"} · Keelson`;

  const focused = document.activeElement.name;
  main.replaceChildren(deferred(async () => {
    const contents = await load(view, Object.fromEntries(new URLSearchParams(search)), section);
    if (focused) setTimeout(() => document.getElementsByName(focused)[0]?.focus());
    return contents;
  }));
  main.focus({ preventScroll: true });
}

function moveFocus(step) {
  const rows = [...main.querySelectorAll("summary, td a, .kinds a, button.more")].filter((row) => row.checkVisibility());
  rows[Math.max(0, rows.indexOf(document.activeElement) + step)]?.focus();
}

function handleKey(event) {
  if (event.key === "Escape") main.focus();
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select")) return;
  if (event.key === "/") main.querySelector("input, select")?.focus();
  else if (event.key === "j" || event.key === "k") moveFocus(event.key === "j" ? 1 : -1);
  else if (tabs[event.key - 1]) tabs[event.key - 1].click();
  else return;
  event.preventDefault();
}

const { style } = document.documentElement;
style.colorScheme = localStorage.getItem("theme") ?? "";
document.getElementById("theme").onclick = () => {
  const isDark = style.colorScheme ? style.colorScheme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  style.colorScheme = isDark ? "light" : "dark";
  localStorage.setItem("theme", style.colorScheme);
};
addEventListener("keydown", handleKey);
addEventListener("hashchange", render);
render();
