// The elements that the views share. Strings only ever become text nodes.

import { query } from "./api.js";

/** Creates an element from "tag.class". A plain object among the contents sets properties. */
export function element(selector, ...contents) {
  const [tag, ...classes] = selector.split(".");
  const node = document.createElement(tag);
  node.classList.add(...classes);
  for (const content of contents.flat(Infinity).filter(Boolean)) {
    if (content.constructor === Object) Object.assign(node, content);
    else node.append(content);
  }
  return node;
}

export const link = (view, parameters, ...contents) => element("a", { href: `#/${view}${query(parameters)}` }, contents);
export const badge = (text, tone = text) => element(`span.badge.${tone}`, text);
export const fullName = ({ namespace, name }) => (namespace ? `${namespace}/${name}` : name);
export const state = (title, ...contents) => element("div.state", { role: "status" }, element("strong", title), contents.map((text) => text && element("p", text)));

export function objectLink({ resource, namespace, name, revision, backups }, text = name) {
  return link("objects", { resource, namespace, name, revision, backups }, text);
}

export function time(text) {
  const format = { month: "short", day: "numeric", hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" };
  return text ? element("time", { dateTime: text, title: text }, new Date(text).toLocaleString([], format)) : "time unknown";
}

export function failure(error, hint) {
  const titles = { 401: "The token is missing or outdated", 403: "Access denied", 404: "Not found", 410: "No longer in the history" };
  return state(titles[error.status] ?? "This cannot be shown", error.message, error.status === 403 && hint);
}

/** Returns a placeholder that the result of `load` replaces, or its error. `hint` explains a denial. */
export function deferred(load, hint) {
  const node = element("div", { ariaBusy: "true" }, element("p.muted", "Loading…"));
  load().catch((error) => failure(error, hint)).then((contents) => node.replaceWith(element("div", contents)));
  return node;
}

/** Returns a button that the result of `load` replaces. */
export function more(label, load) {
  return element("button.more", { onclick: ({ target }) => target.replaceWith(deferred(load)) }, label);
}

export function table(titles, rows) {
  const head = element("thead", element("tr", titles.map((title) => element("th", { scope: "col" }, title))));
  const body = element("tbody", rows.map((cells) => element("tr", cells.map((cell) => element("td", cell)))));
  return element("div.card.scroll", element("table", head, body));
}

/** Returns a form whose values are the parameters in the address. */
export function filters(view, action, ...fields) {
  const onsubmit = (event) => {
    event.preventDefault();
    history.pushState(null, "", `#/${view}${query(Object.fromEntries(new FormData(event.target)))}`);
    dispatchEvent(new Event("hashchange"));
  };
  const onchange = ({ target }) => {
    if (!["text", "datetime-local"].includes(target.type)) target.form.requestSubmit();
  };
  return element("form", { onsubmit, onchange }, fields, element("button.primary", action));
}

export function field(label, name, parameters, placeholder = "") {
  const properties = { name, placeholder, value: parameters[name] ?? "", spellcheck: false, autocapitalize: "off" };
  return element("label", label, element("input", properties));
}

export function checkbox(label, name, checked) {
  return element("label.check", element("input", { type: "checkbox", name, value: "true", checked: Boolean(checked) }), label);
}

/** Shows local time. The address gets UTC, so that a link means the same to a colleague elsewhere. */
export function timeField(label, name, parameters) {
  const seconds = (date) => date.toISOString().slice(0, 19);
  const local = (date) => seconds(new Date(date - date.getTimezoneOffset() * 60_000));
  const utc = element("input", { type: "hidden", name, value: parameters[name] ?? "" });
  const oninput = ({ target }) => {
    utc.value = target.value && `${seconds(new Date(target.value))}Z`;
  };
  const value = utc.value && local(new Date(utc.value));
  return element("label", label, element("input", { type: "datetime-local", step: 1, value, oninput }), utc);
}

export function kindField(kinds, selected) {
  const option = ({ kind, resource }) => {
    const isAmbiguous = kinds.some((other) => other.kind === kind && other.resource !== resource);
    return new Option(isAmbiguous ? `${kind} (${resource})` : kind, resource, false, resource === selected);
  };
  const sorted = kinds.toSorted((left, right) => left.kind.localeCompare(right.kind));
  return element("label", "Kind", element("select", { name: "resource" }, new Option("All kinds", ""), sorted.map(option)));
}

let commands;

/** Takes the program and the flags with which commands reach the console's server. */
export function directCommands(session) {
  commands = session.commands;
}

/** Shows a command of keelsonctl, such as "kube recover". Names may contain anything, so words are quoted. */
export function command(name, ...words) {
  const { program, isPlugin, flags, needsToken } = commands;
  const path = name.split(" ").slice(isPlugin ? -1 : 0);
  const quoted = (word) => (/^[\w./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  // If the variable is not set, the command fails, rather than run as the kubeconfig's user.
  const token = needsToken ? ' --token="$TOKEN"' : "";
  const text = [...program, ...path, ...words.flat().filter(Boolean), ...flags].map(quoted).join(" ") + token;
  const onclick = async ({ target }) => {
    await navigator.clipboard.writeText(text);
    target.textContent = "Copied";
  };
  return element("div.command", element("code", text), element("button", { onclick }, "Copy"));
}
