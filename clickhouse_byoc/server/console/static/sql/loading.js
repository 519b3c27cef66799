// Loads a checked file into a table, and says what the table has afterwards.

import { FileProblem } from "./csv.js";
import { count } from "./dom.js";
import { Execution } from "./execution.js";
import { literal, quoted, tableName } from "./language.js";
import { ask } from "./service.js";

const ADMIN = { writes: true, wakes: true };
// As one block, the file is parsed completely before anything is written.
const ONE_BLOCK = `async_insert = 0, input_format_parallel_parsing = 0, max_insert_threads = 1, max_insert_block_size = 1000000000,
min_insert_block_size_rows = 1000000000, min_insert_block_size_bytes = 100000000000`;
const INFERENCE = { max_query_size: String(16 * 1024 ** 2), schema_inference_make_columns_nullable: "auto" };

export const wake = () => ask("SELECT 1", ADMIN);

export async function describe(format, data) {
  const rows = await ask(`DESCRIBE format(${format}, ${data})`, { ...ADMIN, settings: { ...INFERENCE, print_pretty_type_names: "0" } });
  return rows.map(([name, type]) => ({ name, type }));
}

// The types under the names that ClickHouse has for them, such as Int32 for INT.
export async function resolveTypes(targets) {
  const structure = targets.map(({ name, type }) => `${quoted(name)} ${type}`).join(", ");
  const rows = await ask(`DESCRIBE null(${literal(structure)})`, { ...ADMIN, settings: { print_pretty_type_names: "0" } });
  if (rows.length !== targets.length) throw new FileProblem("Each column needs exactly one type.");
  return targets.map((each, index) => ({ ...each, type: rows[index][1] }));
}

export async function createTable(table, targets, sortedBy) {
  const columns = targets.map(({ name, type }) => `${quoted(name)} ${type}`).join(", ");
  const key = sortedBy ? `${quoted(sortedBy.name)}${sortedBy.type.includes("Nullable") ? " SETTINGS allow_nullable_key = 1" : ""}` : "tuple()";
  await ask(`CREATE TABLE ${tableName(table)} (${columns}) ENGINE = MergeTree ORDER BY ${key}`, { ...ADMIN, settings: { log_queries: "1" } });
}

// With the token, a table drops a second attempt if the first has left rows that no count has shown yet.
export function insertion(table, targets, { settings, source }, token) {
  const once = `insert_deduplicate = 1, insert_deduplication_token = ${literal(token)}`;
  const sql = `INSERT INTO ${tableName(table)} (${targets.map((each) => quoted(each.name)).join(", ")}) SETTINGS ${ONE_BLOCK}, ${once}, ${settings} ${source}`;
  return new Execution({ sql, reads: false }, { writes: true });
}

// undefined if it cannot be read, as with a queue.
export const countRows = (table) => ask(`SELECT count() FROM ${tableName(table)}`, ADMIN).then(([[rows]]) => Number(rows), () => undefined);

// `expected` is the number of rows of the file, where it is known.
export function report({ state }, { table, before, after, expected }) {
  const name = tableName(table);
  const isKnown = before !== undefined && after !== undefined;
  const contents = isKnown ? `${name} had ${count(before, "row")} before, and has ${after.toLocaleString("en")} now.` : `The rows of ${name} could not be counted.`;
  if (state === "unknown") return ["bad", `ClickHouse did not say how the load ended. ${contents} Count them again before you repeat the load.`];
  if (state === "failed" && before !== after) return ["bad", `The load failed. ${contents} Look at its rows and its materialized views before you repeat the load.`];
  if (state !== "done") return ["bad", `The load ${state === "failed" ? "failed" : "was cancelled"}. ${contents}`];
  if (!isKnown || after - before === expected || (expected === undefined && after > before)) {
    return ["good", `Loaded ${isKnown ? count(after - before, "row") : "the file"}. ${contents}`];
  }
  const reasons = "A table may skip a repeated insert or merge rows with the same key, and others may write to it.";
  return ["busy", `ClickHouse accepted ${expected === undefined ? "the file" : count(expected, "row")}, but ${contents} ${reasons}`];
}
