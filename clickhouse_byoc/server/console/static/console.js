"use strict";

const DOUBLE_CLICK_MS = 1000;
const COPIED_MS = 1500;

// Calls `prepare(document)` when the page is loaded, and whenever htmx has replaced a part of it.
function onContent(prepare) {
  for (const name of ["DOMContentLoaded", "htmx:after:swap"]) document.addEventListener(name, () => prepare(document));
}

// Instants are rendered in UTC. People see their own time, and UTC when they point at it.
function showLocalTimes(root) {
  const long = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
  const precise = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "medium" });
  for (const element of root.querySelectorAll("time[datetime]:not([data-local])")) {
    const moment = new Date(element.dateTime);
    if (Number.isNaN(moment.getTime())) continue;
    element.title = element.dateTime.replace("T", " ").replace(/(\.\d+)?Z$/, " UTC");
    element.textContent = ("precise" in element.dataset ? precise : long).format(moment);
    element.dataset.local = "";
  }
}

document.addEventListener("input", (event) => {
  const expected = event.target.dataset.confirms;
  if (expected !== undefined) {
    event.target.form.querySelector("button[type=submit]").disabled = event.target.value !== expected;
  }
});

document.addEventListener("click", async (event) => {
  const button = event.target.closest("button");
  if (!button) return;
  const { opens, closes, copies, theme } = button.dataset;
  if (opens) document.getElementById(opens).showModal();
  if (closes !== undefined) button.closest("dialog").close();
  if (theme !== undefined) changeTheme();
  if (copies !== undefined) await copyText(button);
  if (button.role === "tab") selectTab(button);
});

// Without an id, a button copies the code next to it.
async function copyText(button) {
  const { copies } = button.dataset;
  const source = copies ? document.getElementById(copies) : button.parentElement.querySelector("pre, code");
  if (navigator.clipboard) {
    await navigator.clipboard.writeText(source.textContent);
  } else {
    // Browsers offer the clipboard API only with HTTPS and on localhost.
    getSelection().selectAllChildren(source);
    if (!document.execCommand("copy")) return;
  }
  const announcement = document.getElementById("announcement");
  button.classList.add("copied");
  announcement.textContent = "Copied";
  setTimeout(() => {
    button.classList.remove("copied");
    announcement.textContent = "";
  }, COPIED_MS);
}

function selectTab(chosen) {
  for (const tab of chosen.parentElement.querySelectorAll("[role=tab]")) {
    tab.ariaSelected = tab === chosen;
    tab.tabIndex = tab === chosen ? 0 : -1;
    document.getElementById(tab.getAttribute("aria-controls")).hidden = tab !== chosen;
  }
}

document.addEventListener("keydown", (event) => {
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
  if (!step || event.target.role !== "tab") return;
  const tabs = [...event.target.parentElement.querySelectorAll("[role=tab]")];
  const next = tabs.at((tabs.indexOf(event.target) + step) % tabs.length);
  next.focus();
  next.click();
});

// A refused form is shown again: open the dialog or fold that it is in, and go to the wrong field.
function showRefusedField() {
  const problem = document.querySelector(".problem");
  problem?.closest("details")?.setAttribute("open", "");
  problem?.closest("dialog")?.showModal();
  problem?.parentElement.querySelector("input, select, textarea")?.focus();
  problem?.scrollIntoView({ block: "center" });
}

// A button with data-confirm sends its form only after the person has answered that question.
document.addEventListener("submit", (event) => {
  const { target: form, submitter: button } = event;
  if (button?.dataset.confirm) {
    event.preventDefault();
    askBeforeSending(form, button);
  } else if (form.elements.once) {
    // The second click of a double click would repeat the form before the server knows the first.
    if (event.timeStamp - (form.sentAt ?? -Infinity) < DOUBLE_CLICK_MS) event.preventDefault();
    else form.sentAt = event.timeStamp;
  }
});

function askBeforeSending(form, button) {
  // Lists refresh themselves, so the button may be gone or mean something else by the answer.
  const copy = Object.assign(document.createElement("form"), { method: "post", action: form.action, hidden: true });
  for (const [name, value] of new FormData(form, button)) {
    copy.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  }
  const dialog = document.getElementById("confirm");
  dialog.querySelector("p").textContent = button.dataset.confirm;
  dialog.querySelector(".danger").textContent = button.textContent.trim() || button.ariaLabel;
  dialog.returnValue = "";
  dialog.onclose = () => {
    if (dialog.returnValue === "yes") document.body.appendChild(copy).submit();
  };
  dialog.showModal();
}

document.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey) && event.target.dataset.submits !== undefined) {
    event.target.form.requestSubmit();
  }
});

// A failed refresh must not replace the part that refreshes itself, or there would be no next one.
document.addEventListener("htmx:before:response", (event) => {
  if (!event.target.matches('[hx-trigger^="every"]')) return;
  const { ok, redirected, status } = event.detail.ctx.response.raw;
  if (!ok || redirected) event.preventDefault();
  // The session has ended, or the subject of the page was deleted.
  if (redirected || status === 404) location.assign(location.pathname + location.search);
});

// A browser may keep a whole page for Back despite no-store. The server decides whether it is still shown.
addEventListener("pageshow", (event) => {
  if (!event.persisted) return;
  document.body.replaceChildren();
  location.reload();
});

// The page after a sign-out removes the stored SQL, and sends the console's other tabs to the sign-in.
const signOuts = new BroadcastChannel("sign-out");
signOuts.onmessage = () => {
  document.body.replaceChildren();
  location.replace("/sign-in");
};
document.addEventListener("submit", (event) => {
  if (event.target.matches('[action="/sign-out"]')) sessionStorage.setItem("signedOut", "yes");
});
if (sessionStorage.getItem("signedOut")) {
  sessionStorage.removeItem("signedOut");
  for (const key of Object.keys(localStorage)) if (key !== "theme") localStorage.removeItem(key);
  signOuts.postMessage(null);
}

function changeTheme() {
  const root = document.documentElement;
  const dark = getComputedStyle(root).colorScheme === "dark"
    || (getComputedStyle(root).colorScheme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  root.dataset.theme = dark ? "light" : "dark";
  localStorage.setItem("theme", root.dataset.theme);
  document.dispatchEvent(new Event("themechange"));
}

matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => document.dispatchEvent(new Event("themechange")));

document.documentElement.dataset.theme = localStorage.getItem("theme") ?? "";
document.addEventListener("DOMContentLoaded", showRefusedField);
onContent(showLocalTimes);
