// Requests to keelsonctl. While it or the cluster is unreachable, they wait behind a banner.

const RETRY_MILLISECONDS = 2000;
let view = new AbortController();

/** Cancels the requests and timers of the view that is being left. */
export function leaveView() {
  view.abort();
  view = new AbortController();
}

/** Moves the token out of the address bar, so that a copied link does not have it. */
export function takeToken() {
  if (!location.hash.startsWith("#token=")) return;
  localStorage.setItem("token", location.hash.slice("#token=".length));
  history.replaceState(null, "", "#/changes");
}

export function query(parameters) {
  const text = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)));
  return text && `?${text}`;
}

/** Waits, and then until the tab is visible. Throws if the view was left. */
export async function pause(milliseconds) {
  const { signal } = view;
  do {
    await new Promise((resolve) => setTimeout(resolve, milliseconds));
    signal.throwIfAborted();
  } while (document.hidden);
}

export async function get(name, parameters = {}) {
  const { signal } = view;
  const banner = document.getElementById("connection");
  for (;;) {
    const { status, body } = await send(`api/${name}${query(parameters)}`, signal);
    signal.throwIfAborted();
    banner.hidden = ![0, 429, 502, 503, 504].includes(status);
    if (status === 200) return body;
    if (banner.hidden) throw Object.assign(new Error(body.message), { status });

    banner.textContent = `Disconnected: ${body.message}. The page may be out of date. Trying again…`;
    await pause(RETRY_MILLISECONDS);
  }
}

/** Returns nothing if the user lacks the right, or the server lacks the route. */
export async function getIfAllowed(name, parameters) {
  try {
    return await get(name, parameters);
  } catch (error) {
    if (error.status !== 403 && error.status !== 404) throw error;
  }
}

async function send(url, signal) {
  try {
    const response = await fetch(url, { signal, headers: { authorization: `Bearer ${localStorage.getItem("token")}` } });
    return { status: response.status, body: await response.json() };
  } catch {
    return { status: 0, body: { message: "the ui command does not respond" } };
  }
}
