"use strict";

const DOUBLE_CLICK_MS = 1000;

// Instants are rendered in UTC. People see their own time, and UTC when they point at it.
function showLocalTimes(root) {
  const long = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short" });
  for (const element of root.querySelectorAll("time[datetime]:not([data-local])")) {
    const moment = new Date(element.dateTime);
    if (Number.isNaN(moment.getTime())) continue;
    element.title = element.dateTime.replace("T", " ").replace(/(\.\d+)?Z$/, " UTC");
    element.textContent = long.format(moment);
    element.dataset.local = "";
  }
}

function drawCharts(root) {
  const style = getComputedStyle(document.documentElement);
  const colors = ["--accent", "--good", "--busy", "--bad", "--quiet"].map((name) => style.getPropertyValue(name));
  for (const element of root.querySelectorAll("[data-chart]:not([data-drawn])")) {
    element.dataset.drawn = "";
    const chart = JSON.parse(element.querySelector("template").content.textContent);
    const axis = { stroke: resolved(colors[4], element), grid: { stroke: resolved("var(--line)", element), width: 1 } };
    const series = chart.series.map((each, index) => ({
      label: each.label,
      stroke: resolved(colors[index % 4], element),
      width: 1.5,
      dash: each.dashed ? [6, 4] : undefined,
      // Without a pointer there is no index: the legend has the latest value.
      value: (_, value, __, index) => shown(index == null ? latest(each.values) : value, chart.unit),
    }));
    const options = {
      width: element.clientWidth || 300,
      height: 190,
      series: [{ label: "Time", value: (_, at) => (at == null ? "latest" : clock.format(at * 1000)) }, ...series],
      axes: [axis, { ...axis, size: 56, values: (_, ticks) => ticks.map(number) }],
      scales: { y: { range: (_, low, high) => [Math.min(0, low), high > 0 ? high * 1.1 : 1] } },
      cursor: { sync: { key: "time" } },
    };
    const plot = new uPlot(options, [chart.times, ...chart.series.map((each) => each.values)], element);
    new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: 190 })).observe(element);
  }
}

// The canvas does not understand light-dark(), so an element resolves the color.
function resolved(color, element) {
  const probe = document.createElement("span");
  probe.style.color = color;
  element.append(probe);
  const found = getComputedStyle(probe).color;
  probe.remove();
  return found;
}

const latest = (values) => values.findLast((value) => value != null);
const shown = (value, unit) => (value == null ? "–" : number(value) + (unit ? ` ${unit}` : ""));
const clock = new Intl.DateTimeFormat(undefined, { dateStyle: "short", timeStyle: "short" });
const number = (value) => new Intl.NumberFormat(undefined, { notation: "compact", maximumFractionDigits: 2 }).format(value);

function prepare(root) {
  showLocalTimes(root);
  drawCharts(root);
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
  if (copies) {
    await navigator.clipboard.writeText(document.getElementById(copies).textContent);
    const before = button.textContent;
    button.textContent = "Copied";
    setTimeout(() => { button.textContent = before; }, 1500);
  }
});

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
  dialog.querySelector(".danger").textContent = button.textContent;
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

function changeTheme() {
  const root = document.documentElement;
  const dark = getComputedStyle(root).colorScheme === "dark"
    || (getComputedStyle(root).colorScheme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  localStorage.setItem("theme", dark ? "light" : "dark");
  location.reload();
}

document.documentElement.dataset.theme = localStorage.getItem("theme") ?? "";
document.addEventListener("DOMContentLoaded", () => prepare(document));
document.addEventListener("htmx:after:swap", () => prepare(document));
