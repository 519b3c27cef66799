// The lower part of the workspace: the statements of the last run, and the result of one of them.

import { chart } from "./chart.js";
import { button, byId, count, element, note, paragraph } from "./dom.js";
import { grid } from "./grid.js";
import { figures, headline, remedy } from "./outcome.js";
import { options, page } from "./service.js";

const TONES = { failed: "bad", unknown: "bad", cancelled: "busy" };
let showsChart = false;

export function showProgress(execution, { number, total, wakes }) {
  const { read_rows: read, total_rows_to_read: all } = execution.progress;
  const doing = execution.isCancelling ? "Cancelling" : wakes && !execution.format ? "Waking the service" : "Running";
  byId("figures").textContent = `${doing}${total > 1 ? `, statement ${number} of ${total}` : ""} · ${figures(execution)}`;
  if (Number(all) > 0) byId("progress").value = read / all;
  else byId("progress").removeAttribute("value");
}

export function showMessage(...nodes) {
  byId("figures").textContent = "";
  byId("statements").replaceChildren();
  byId("views").hidden = byId("downloads").hidden = true;
  byId("messages").replaceChildren(...nodes);
  byId("result").replaceChildren();
}

// `skipped` statements did not run. `place` is a button that leads to the error.
export function showRun(executions, { skipped, place }, chosen = executions.at(-1)) {
  const again = (execution) => showRun(executions, { skipped, place }, execution);
  const { columns, error, state, statement } = chosen;
  const isLast = chosen === executions.at(-1);
  const hasRows = Boolean(columns) && (state === "done" || chosen.rows.length > 0);
  const words = [headline(chosen), remedy(chosen), isLast && skipped && `${count(skipped, "later statement")} did not run.`].filter(Boolean).join(" ");
  const details = state !== "cancelled" && (error?.status || error?.exceptionCode) && element("pre", { tabIndex: 0 }, error.message);
  const isQuiet = !words && (hasRows || chosen.text);
  showMessage(...(isQuiet ? [] : [note(TONES[state] ?? (chosen.isCut ? "" : "good"), paragraph(words || "Done.", " ", isLast && place), details)]));
  byId("figures").textContent = figures(chosen);
  if (executions.length > 1) byId("statements").append(...executions.map((each, index) => tab(each, index, each === chosen, again)));
  byId("statements").querySelector("[aria-pressed=true]")?.scrollIntoView({ block: "nearest", inline: "nearest" });
  byId("views").hidden = !hasRows;
  for (const view of byId("views").children) {
    view.ariaPressed = (view.value === "chart") === showsChart;
    view.onclick = () => {
      showsChart = view.value === "chart";
      again(chosen);
    };
  }
  byId("downloads").hidden = !(hasRows && state === "done" && statement.reads);
  for (const kind of byId("downloads").querySelectorAll("button")) kind.onclick = () => download(chosen, kind.value);
  if (hasRows) byId("result").append(showsChart ? chart(chosen) : grid(chosen, "Rows"));
  else if (chosen.text?.includes("\0")) byId("result").append(note("", `${chosen.format} is a binary format. Remove the FORMAT clause to see and download the rows.`));
  else if (chosen.text) byId("result").append(element("pre", { className: "output", tabIndex: 0 }, chosen.text));
}

function tab(execution, index, isChosen, choose) {
  const { sql, verb } = execution.statement;
  const made = button(`small ghost ${TONES[execution.state] ?? ""}`, () => choose(execution), `${index + 1}. ${verb}`);
  return Object.assign(made, { ariaPressed: isChosen, title: sql.slice(0, 300) });
}

// The browser saves the answer to a form as it arrives. The frame only ever loads a refusal.
function download({ statement, context: { writes, database, settings } }, kind) {
  const frame = element("iframe", { name: `download-${performance.now()}`, hidden: true });
  const body = element("input", { type: "hidden", name: "body", value: JSON.stringify({ sql: statement.sql, database, settings }) });
  const form = element("form", { method: "post", action: `${page.path}/download?${options({ writes, download: kind })}`, target: frame.name }, body);
  const message = note("", "The query runs again for the download. Your browser shows its progress, and whether it completed.");
  byId("messages").replaceChildren(message);
  document.body.append(frame, form);
  frame.onload = () => {
    if (frame.contentDocument?.URL === "about:blank") return;
    const reason = frame.contentDocument?.body.textContent ?? "The server did not answer as expected. Reload the page.";
    message.remove();
    byId("messages").append(note("bad", paragraph("The download failed."), element("pre", { tabIndex: 0 }, reason)));
    frame.remove();
  };
  form.submit();
  form.remove();
}
