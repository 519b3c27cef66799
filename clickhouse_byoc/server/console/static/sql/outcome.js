// Says how a statement is doing, or how it ended and what to do about it.

import { count, seconds, size } from "./dom.js";
import { MAX_BYTES, MAX_ROWS } from "./execution.js";
import { page } from "./service.js";

const READONLY = 164;
const PROHIBITED = 392;
const ACCESS_DENIED = 497;
// Syntax, names and permissions are checked before anything is written.
const BEFORE_WRITING = [16, 46, 47, 57, 60, 62, 81, 82, 115, READONLY, PROHIBITED, ACCESS_DENIED];

export function figures({ state, columns, rows, isCut, progress, elapsedMs }) {
  const [read, written] = [Number(progress.read_rows), Number(progress.written_rows)];
  return [
    columns && state !== "running" && `${isCut ? "First " : ""}${count(rows.length, "row")}`,
    seconds(elapsedMs),
    read > 0 && `${count(read, "row")} read (${size(progress.read_bytes)})`,
    written > 0 && `${count(written, "row")} written`,
  ].filter(Boolean).join(" · ");
}

export function headline({ state, mayWrite, error, isCancelling, isCut, isReleased, rows, columns, statement }) {
  if (state === "cancelled") return mayWrite ? "Cancelled. Rows that were already written stay, and a mutation that has started continues." : "Cancelled.";
  if (state === "unknown") {
    const cause = isCancelling ? "ClickHouse did not confirm the cancellation" : "The answer was lost";
    return `${cause}, so the statement may have taken effect, in full or in part. Check before you run it again.`;
  }
  if (state === "failed" && rows.length) return `The statement failed after ${count(rows.length, "row")}. The result is incomplete.`;
  if (state === "failed" && mayWrite && error.exceptionCode && !BEFORE_WRITING.includes(error.exceptionCode) && /\b(insert|populate|select)\b/i.test(statement.sql)) {
    return "The statement failed. Rows that it wrote before the error stay in the table.";
  }
  if (state === "failed") return error.status || error.exceptionCode ? "The statement failed." : "The connection broke, or the statement failed after its result had begun.";
  if (isReleased) return "Done. Only the last results of a long script are kept.";
  if (isCancelling && mayWrite) return "The statement completed before it could be cancelled.";
  if (statement.database) return `The following statements use the database ${statement.database}.`;
  if (statement.settings) return "The following statements use these settings, until you remove them or reload the page.";
  if (isCut && columns) return `The page shows up to ${count(MAX_ROWS, "row")} or ${size(MAX_BYTES)}. A download has all rows.`;
  return isCut ? "Only the beginning of the result is shown." : "";
}

export function remedy({ error, context, statement }) {
  if (error?.exceptionCode === PROHIBITED && "readOnly" in page) return "This service is read-only. Make the change on a read-write service of its warehouse.";
  if (![READONLY, ACCESS_DENIED].includes(error?.exceptionCode) || context.writes) return "";
  if (!("mayWrite" in page)) return "Your role may only read. An administrator can give you a role with the permission sql-console-admin.";
  return `${statement.reads ? "The read-only user may not do this" : "Nothing was changed"}. Turn on “Allow changes”, then run the statement again.`;
}

// The part of the statement that an error is about. ClickHouse counts bytes, from 1.
export function errorRange({ error, statement: { sql } }) {
  const position = /failed at position (\d+)/.exec(error.message);
  if (position) {
    const before = new TextDecoder().decode(new TextEncoder().encode(sql).subarray(0, position[1] - 1));
    const from = Math.min(before.length, sql.length - 1);
    return { from, to: from + /^(\w+|.)/su.exec(sql.slice(from))[0].length };
  }
  const name = /(?:identifier|function with name|table|database) [`']?([^\s`']+)/i.exec(error.message)?.[1];
  const from = name && /UNKNOWN_/.test(error.message) ? sql.search(new RegExp(`(?<!\\w)${name.replace(/[^\w]/g, "\\$&")}(?!\\w)`)) : -1;
  return from < 0 ? null : { from, to: from + name.length };
}
