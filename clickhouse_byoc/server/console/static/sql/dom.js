// Elements and figures for the SQL page. Strings always become text, never markup.

export const byId = (id) => document.getElementById(id);

export function element(tag, properties = {}, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children.filter((each) => each || each === 0));
  return made;
}

export const button = (className, onclick, ...children) => element("button", { type: "button", className, onclick }, ...children);
export const note = (kind, ...children) => element("div", { className: `message ${kind}`, role: kind === "bad" ? "alert" : "status" }, ...children);
export const paragraph = (...children) => element("p", {}, ...children);

export const count = (number, noun) => `${Number(number).toLocaleString("en")} ${noun}${Number(number) === 1 ? "" : "s"}`;
export const compact = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 }).format;
export const seconds = (ms) => `${(ms / 1000).toFixed(ms < 1000 ? 3 : 1)} s`;
export const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export function size(bytes) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(bytes, 1)) / 10));
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}
