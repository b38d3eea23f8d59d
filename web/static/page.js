// page.js - keeps the overview live, and opens its links as dialogs. The server generates and escapes all markup.
// Without this script, the links load as ordinary pages. Types are checked by tests/lint.

const SILENT_MS = 4000; // the server sends an event every second

/** @param {string} selector */
const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const main = find("main");
const link = find("#link");
const dialog = document.body.appendChild(document.createElement("dialog"));

/**
 * Updates the children of `old` to match `wanted`. Equal nodes are kept, which preserves focus, selection and scrolling.
 * @param {Node} old
 * @param {Node} wanted
 */
function patch(old, wanted) {
  const children = Array.from(wanted.childNodes);
  children.forEach((child, at) => {
    const there = old.childNodes[at];
    if (there === undefined) old.appendChild(child);
    else if (!there.cloneNode().isEqualNode(child.cloneNode())) there.replaceWith(child);
    else if (!there.isEqualNode(child)) patch(there, child);
  });
  while (old.childNodes.length > children.length) old.lastChild?.remove();
}

/** @param {string} markup */
function show(markup) {
  const template = document.createElement("template");
  const cell = document.activeElement?.closest("td, th");
  template.innerHTML = markup;
  patch(main, template.content);
  if (document.activeElement === document.body) cell?.querySelector("a")?.focus(); // "drain" has become "ready"
  document.title = `${find("#verdict h1").textContent} · Holdfast`;
}

// --- the stream ---

let heard = new Date();

/** @param {boolean} live */
function tell(live) {
  const text = live ? "live" : `this node has been unreachable since ${heard.toLocaleTimeString()}; try another node`;
  if (live) heard = new Date();
  if (link.textContent !== text) link.textContent = text;
  link.className = live ? "state ok" : "state bad";
  document.body.classList.toggle("stale", !live);
  if (live) return;
  // The next connection begins with a whole page, which restores the verdict.
  find("#verdict").className = "wide bad";
  find("#verdict h1").textContent = "Status unknown";
  find("#verdict p").textContent = `The information below is from ${heard.toLocaleString()} and may be out of date.`;
  document.title = "Status unknown · Holdfast";
}

// A node that loses power does not close the connection, so a timeout detects the failure.
function follow() {
  const events = new EventSource("/events");
  const giveUp = () => {
    events.close();
    tell(false);
    follow();
  };
  let timer = setTimeout(giveUp, 2 * SILENT_MS);
  const hear = () => {
    clearTimeout(timer);
    timer = setTimeout(giveUp, SILENT_MS);
    tell(true);
  };
  events.addEventListener("alive", hear);
  events.addEventListener("page", (event) => {
    show(event.data);
    hear();
  });
  events.addEventListener("login", () => {
    events.close();
    location.assign("/");
  });
}

// --- dialogs ---

/** @param {Promise<Response>} asked */
async function present(asked) {
  try {
    const response = await asked;
    if (response.type === "opaqueredirect") return dialog.close(); // success: the overview shows the result
    const content = new DOMParser().parseFromString(await response.text(), "text/html").querySelector("main");
    dialog.replaceChildren(...(content?.childNodes ?? [`The node returned HTTP status ${response.status} ${response.statusText}`]));
  } catch {
    dialog.replaceChildren("This node is unreachable. The request may or may not have been carried out.");
  }
  dialog.setAttribute("aria-label", dialog.querySelector("h1")?.textContent ?? "Problem");
  dialog.close();
  dialog.showModal();
}

document.addEventListener("click", (event) => {
  const anchor = event.target instanceof Element ? event.target.closest("a") : null;
  if (event.target === dialog && dialog.querySelector("a") === null) dialog.close();
  if (anchor === null || anchor.closest("header") !== null || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  if (anchor.pathname === "/") dialog.close();
  else present(fetch(anchor.href));
});

// A login is left to the browser: it changes the whole page.
dialog.addEventListener("submit", (event) => {
  const form = /** @type {HTMLFormElement} */ (event.target);
  if (!new URL(form.action).pathname.startsWith("/do/")) return;
  const body = new URLSearchParams(Array.from(new FormData(form), ([name, value]) => [name, String(value)]));
  event.preventDefault();
  form.querySelector("button")?.setAttribute("disabled", "");
  present(fetch(form.action, { method: "POST", body, redirect: "manual" }));
});

follow();
export {};
