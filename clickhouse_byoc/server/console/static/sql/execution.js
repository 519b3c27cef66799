// One statement on its way: its rows, its progress, and how it ended.

import { pause } from "./dom.js";
import { isNullable } from "./language.js";
import { Refusal, ask, newId, send } from "./service.js";

export const MAX_ROWS = 100_000;
export const MAX_BYTES = 64 * 1024 ** 2;
const MAX_TEXT_BYTES = 1024 ** 2;
const POLL_MS = 1000;
const CANCEL_TIMEOUT_MS = 10_000;
const CANCELLED = 394;
// ClickHouse writes each value as text, so that no number is rounded on its way.
const FORMAT = "JSONCompactStringsEachRowWithProgress";
const SETTINGS = { http_write_exception_in_output_format: "1", output_format_json_validate_utf8: "0", output_format_pretty_grid_charset: "UTF-8" };
const NULL = "ᴺᵁᴸᴸ";
const SUMMARIES = { totals: "Totals", min: "Min", max: "Max" };
const LINE_FEED = 10;

export class Execution {
  // running, done, failed, cancelled, or unknown if the answer was lost
  state = "running";
  rows = [];
  summaries = [];
  progress = {};
  #id = newId();
  #abort = new AbortController();
  #started = performance.now();

  // `context` has the database, the settings, and whether changes are allowed.
  constructor(statement, context) {
    this.statement = statement;
    this.context = context;
  }

  get elapsedMs() { return (this.ended ?? performance.now()) - this.#started; }
  get mayWrite() { return this.context.writes && !this.statement.reads; }

  async run(rows) {
    const settings = { ...this.context.settings, ...SETTINGS };
    if (this.mayWrite) this.#poll();
    try {
      const response = await send(this.statement.sql, { ...this.context, settings, rows, format: FORMAT, query_id: this.#id, wakes: true, signal: this.#abort.signal });
      this.progress = JSON.parse(response.headers.get("x-clickhouse-summary") ?? "{}");
      this.format = response.headers.get("x-clickhouse-format");
      await (this.format === FORMAT ? this.#readRows(response) : this.#readText(response));
      this.state = "done";
    } catch (error) {
      this.error = error;
      // Anything but a refusal, such as a broken connection, leaves open what a write did.
      const isRefused = error.exceptionCode || (error instanceof Refusal && error.status < 424);
      if (this.mayWrite && !isRefused) this.state = "unknown";
      else this.state = this.isCancelling && (!isRefused || error.exceptionCode === CANCELLED) ? "cancelled" : "failed";
    }
    this.ended = performance.now();
    this.#abort.abort();
  }

  // The API kills a query whose client leaves. A write keeps its connection, so that ClickHouse says how it ended.
  async cancel() {
    this.isCancelling = true;
    if (this.mayWrite) {
      const kill = ask(`KILL QUERY WHERE query_id = '${this.#id}' ASYNC`, { writes: true }).catch(() => {});
      await Promise.race([kill.then((killed) => pause(killed?.length ? CANCEL_TIMEOUT_MS : POLL_MS)), pause(CANCEL_TIMEOUT_MS)]);
    }
    this.#abort.abort();
  }

  // Frees the rows of an early statement of a long script.
  release() {
    Object.assign(this, { rows: [], summaries: [], columns: undefined, isReleased: true });
  }

  // Statements without a result have no stream that could report their progress.
  async #poll() {
    const sql = `SELECT read_rows, read_bytes, total_rows_approx, written_rows FROM system.processes WHERE query_id = '${this.#id}'`;
    for (await pause(POLL_MS); !this.ended; await pause(POLL_MS)) {
      const [found] = await ask(sql, { writes: true }).catch(() => []);
      if (found && !this.ended) this.progress = { read_rows: found[0], read_bytes: found[1], total_rows_to_read: found[2], written_rows: found[3] };
    }
  }

  async #readRows(response) {
    let held = [];
    let received = 0;
    for await (const chunk of chunks(response)) {
      const end = chunk.lastIndexOf(LINE_FEED) + 1;
      if (end) {
        for (const line of decode(join([...held, chunk.subarray(0, end)])).split("\n")) {
          if (line.startsWith("{")) this.#take(JSON.parse(line));
          if (this.isCut) return;
        }
        held = [];
      }
      held.push(chunk.subarray(end));
      received += chunk.length;
      this.isCut = received > MAX_BYTES;
      if (this.isCut) return;
    }
  }

  #take(event) {
    const values = (row) => row.map((value, index) => (value === NULL && isNullable(this.columns[index].type) ? null : value));
    if (event.exception) throw new Refusal(event.exception);
    if (event.meta) this.columns = event.meta;
    if (event.progress) this.progress = event.progress;
    if (event.row && this.rows.length === MAX_ROWS) this.isCut = true;
    else if (event.row) this.rows.push(values(event.row));
    for (const key in SUMMARIES) if (event[key]) this.summaries.push({ title: SUMMARIES[key], values: values(event[key]) });
  }

  // Of a statement with its own FORMAT clause.
  async #readText(response) {
    const parts = [];
    let received = 0;
    try {
      for await (const chunk of chunks(response)) {
        parts.push(chunk);
        received += chunk.length;
        this.isCut = received > MAX_TEXT_BYTES;
        if (this.isCut) return;
      }
    } finally {
      this.text = new TextDecoder().decode(join(parts).subarray(0, MAX_TEXT_BYTES));
    }
    const exception = /"exception": ?("Code: \d+\. DB::Exception(?:[^"\\]|\\.)*")\s*}\s*]?\s*$/.exec(this.text.slice(-100_000));
    if (exception) throw new Refusal(JSON.parse(exception[1]));
  }
}

async function* chunks(response) {
  const reader = response.body.getReader();
  for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
}

function join(parts) {
  const joined = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  parts.reduce((offset, part) => (joined.set(part, offset), offset + part.length), 0);
  return joined;
}

const STRICT = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const CHARACTER = /([\xc2-\xdf]|\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf]|\xf4[\x80-\x8f])[\x80-\xbf])[\x80-\xbf]|[\x80-\xff]/g;

// Strings are bytes in ClickHouse. A byte that is not UTF-8 becomes the lone surrogate U+DC00 + byte, which the grid shows as \xFF.
function decode(bytes) {
  try {
    return STRICT.decode(bytes);
  } catch {
    return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("").replace(CHARACTER, (found, isValid) => (
      isValid ? STRICT.decode(Uint8Array.from(found, (each) => each.charCodeAt(0))) : String.fromCharCode(0xdc00 + found.charCodeAt(0))));
  }
}
