// The tables, columns and functions of the service, and the tree that shows them. Nothing here wakes a service.

import { button, byId, compact, count, element } from "./dom.js";
import { identifier, literal, tableName } from "./language.js";
import { ask } from "./service.js";

const SHOWN_TABLES = 100;
const TABLES = `SELECT database, name, engine, total_rows FROM system.tables
WHERE lower(database) != 'information_schema' AND NOT is_temporary AND NOT startsWith(name, '.inner') ORDER BY database = 'system', database, name`;
const DATABASES = "SELECT name, engine FROM system.databases WHERE lower(name) != 'information_schema' ORDER BY name = 'system', name";

export const schema = { databases: [], targets: [], tables: [], functions: [] };
const opened = new Map();

export async function loadSchema() {
  const databases = await ask(DATABASES); // alone, because the first request creates the database user
  const [tables, functions] = await Promise.all([
    ask(TABLES),
    schema.functions.length ? null : ask("SELECT name FROM system.functions UNION DISTINCT SELECT name FROM system.table_functions"),
  ]);
  schema.tables = tables.map(([database, name, engine, rows]) => ({ database, name, engine, rows }));
  // The local engine always has an Overlay database, which belongs to one process.
  const shown = databases.filter(([name, engine]) => engine !== "Overlay" || schema.tables.some((each) => each.database === name));
  schema.databases = shown.map(([name]) => name);
  // Beside replicated databases, a file in any other would reach one replica, and go with it.
  const replicated = shown.filter(([, engine]) => engine === "Replicated");
  schema.targets = (replicated.length ? replicated : shown).map(([name]) => name).filter((name) => name !== "system");
  schema.functions = functions?.flat().filter((name) => !name.startsWith("_")) ?? schema.functions;
}

// Columns are read for each table when they are first needed.
export function columnsOf(table) {
  const sql = `SELECT name, type, default_kind FROM system.columns WHERE database = ${literal(table.database)} AND table = ${literal(table.name)} ORDER BY position`;
  table.columns ??= ask(sql).then((rows) => rows.map(([name, type, defaultKind]) => ({ name, type, defaultKind })));
  table.columns.catch(() => delete table.columns);
  return table.columns;
}

export function showSchema(actions) {
  const wanted = byId("table-filter").value.trim().toLowerCase();
  const found = Map.groupBy(schema.tables.filter((each) => `${each.database}.${each.name}`.toLowerCase().includes(wanted)), (each) => each.database);
  const databases = schema.databases.filter((name) => !wanted || found.has(name));
  const nodes = databases.map((name, index) => {
    const tables = found.get(name) ?? [];
    const summary = [element("span", {}, name), element("small", {}, tables.length.toLocaleString("en"))];
    const isOpen = wanted ? index < 10 : opened.get(identifier(name)) ?? (name !== "system" && index < 3);
    return branch(wanted ? null : identifier(name), isOpen, summary, () => tableNodes(tables, actions));
  });
  byId("tables").replaceChildren(...(nodes.length ? nodes : [remark("No table matches.")]));
}

function tableNodes(tables, actions) {
  const nodes = tables.slice(0, SHOWN_TABLES).map((table) => {
    const rows = table.rows === null ? table.engine : compact(table.rows);
    const summary = [element("span", { title: table.name }, table.name), element("small", { title: table.rows === null ? "" : count(table.rows, "row") }, rows)];
    return branch(tableName(table), opened.get(tableName(table)), summary, async () => [
      ...(await columnsOf(table)).map(({ name, type }) => button(
        "column", () => actions.insert(identifier(name)), element("span", { title: name }, name), element("small", { title: type }, type))),
      button("link small", () => actions.run(`SELECT * FROM ${tableName(table)} LIMIT 100`), "Show 100 rows"),
    ]);
  });
  const rest = tables.slice(SHOWN_TABLES);
  const more = button("link small", () => more.replaceWith(...tableNodes(rest, actions)), `Show more (${rest.length.toLocaleString("en")})`);
  return tables.length ? [...nodes, ...(rest.length ? [more] : [])] : [remark("No tables")];
}

// Its children are made when it opens.
function branch(key, isOpen, summary, children) {
  const content = element("div");
  const node = element("details", { open: Boolean(isOpen) }, element("summary", {}, ...summary), content);
  node.ontoggle = async () => {
    opened.set(key, node.open);
    if (!node.open) return;
    try {
      content.replaceChildren(...await children());
    } catch (error) {
      content.replaceChildren(remark(error.message));
    }
  };
  return node;
}

export const remark = (text) => element("p", { className: "quiet small" }, text);
