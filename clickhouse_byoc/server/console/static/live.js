// Parts of a page that refresh themselves: those with hx-trigger="every …".
(() => {
  "use strict";

  const REFRESHING = '[hx-trigger^="every"]';
  const STALE_AFTER_MS = 8000;
  const MOVE = { duration: 700, easing: "cubic-bezier(.3, 0, .1, 1)" };
  const waitingSince = new WeakMap();

  // Nobody sees a hidden tab. It catches up when it is shown again.
  document.addEventListener("every", (event) => document.hidden && event.stopPropagation(), true);
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) return;
    for (const part of document.querySelectorAll(REFRESHING)) part.dispatchEvent(new CustomEvent("every"));
  });

  // A refresh leaves open what the person opened, and leaves times in their own zone.
  htmx.config.morphIgnore.push("open");
  htmx.registerExtension("local-times", {
    htmx_before_morph_node: (_, { oldNode, newNode }) => !(oldNode.dateTime && oldNode.dateTime === newNode.dateTime),
  });

  document.addEventListener("htmx:before:request", ({ target }) => {
    if (target.matches?.(REFRESHING) && !waitingSince.has(target)) waitingSince.set(target, Date.now());
  });
  document.addEventListener("htmx:before:response", ({ target, detail }) => {
    if (detail.ctx.response.raw.ok) waitingSince.delete(target);
    showStaleness();
  });
  setInterval(showStaleness, 1000);

  // A part that is refreshed rarely may also take longer to answer.
  function isStale(part) {
    const intervalMs = htmx.parseInterval(part.getAttribute("hx-trigger").match(/every (\w+)/)[1]);
    return Date.now() - waitingSince.get(part) > Math.max(STALE_AFTER_MS, intervalMs);
  }

  function showStaleness() {
    const parts = [...document.querySelectorAll(REFRESHING)];
    const stale = parts.filter((part) => part.toggleAttribute("data-stale", isStale(part)));
    const shown = document.getElementById("stale");
    if (!stale.length) shown?.remove();
    if (!stale.length || shown) return;
    const oldest = Math.min(...stale.map((part) => waitingSince.get(part)));
    const textContent = `Not updated since ${new Date(oldest).toLocaleTimeString()}. Trying again…`;
    const note = Object.assign(document.createElement("p"), { id: "stale", role: "alert", textContent });
    (document.querySelector("main") ?? document.body).append(note);
  }

  // What has data-moves glides from where it was before a refresh to where it is afterwards.
  let places = new Map();
  const movable = () => [...document.querySelectorAll("[data-moves]")];
  function placeOf(element) {
    const [own, frame] = [element, element.closest(".card")].map((each) => each.getBoundingClientRect());
    return { x: own.x - frame.x, y: own.y - frame.y };
  }

  document.addEventListener("htmx:before:swap", ({ target }) => {
    if (!target.querySelector?.("[data-moves]")) return;
    places = new Map(movable().map((each) => [each.id, placeOf(each)]));
  });
  document.addEventListener("htmx:before:settle", () => {
    const before = places;
    places = new Map();
    if (!before.size || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    for (const element of movable()) {
      const [from, to] = [before.get(element.id), placeOf(element)];
      if (!from) element.animate({ opacity: [0, 1], scale: [0.85, 1] }, MOVE);
      else if (from.x !== to.x || from.y !== to.y) element.animate({ translate: [`${from.x - to.x}px ${from.y - to.y}px`, "0 0"] }, MOVE);
    }
  });
})();
