// The dialog that loads a dropped file.

import { FileProblem } from "./csv.js";
import { readCsv } from "./csv_source.js";
import { byId, count, element, note, paragraph, size } from "./dom.js";
import { TYPES, tableName } from "./language.js";
import { countRows, createTable, describe, insertion, report, resolveTypes, wake } from "./loading.js";
import { isParquet, readParquet } from "./parquet_source.js";
import { columnsOf, schema } from "./schema.js";
import { newId, page } from "./service.js";

const SKIP = "\0";
const dialog = byId("import");
const part = (name) => byId(`import-${name}`);
const say = (...nodes) => part("messages").replaceChildren(...nodes);
const isNew = () => part("mode").value === "new";
const chosenTable = () => ({ database: part("database").value, name: part("table").value.trim() });
const findTable = ({ database, name }) => schema.tables.find((each) => each.database === database && each.name === name);

// The file in the dialog: what was read from it, what the person has changed, and the INSERT while it runs.
let current;
let workspace;

export function offerImport(actions) {
  workspace = actions;
  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    byId("workspace").classList.add("dropping");
  });
  document.addEventListener("dragleave", () => byId("workspace").classList.remove("dropping"));
  document.addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    byId("workspace").classList.remove("dropping");
    open([...event.dataTransfer.files]);
  });
  for (const each of document.querySelectorAll("[data-imports]")) each.onclick = () => part("file").click();
  part("file").onchange = ({ target }) => {
    open([...target.files]);
    target.value = "";
  };
  part("options").onchange = ({ target }) => {
    current.chosen[target.name] = target.type === "number" ? Number(target.value) : target.value;
    read();
  };
  part("mode").onchange = part("database").onchange = showColumns;
  part("sorting").onchange = ({ target }) => (current.sortedBy = target.value);
  part("table").oninput = () => isNew() || showColumns();
  part("form").onsubmit = (event) => {
    event.preventDefault();
    load();
  };
  part("close").onclick = dialog.oncancel = (event) => {
    event.preventDefault();
    current.abort?.abort();
    if (current.isLoading) current.execution?.cancel();
    else dialog.close();
  };
  addEventListener("beforeunload", (event) => current?.isLoading && event.preventDefault());
  part("types").append(...TYPES.slice(0, 11).concat("Decimal(18, 2)", "Bool", "Date", "DateTime", "DateTime64(3)", "UUID", "LowCardinality(String)").map((each) => new Option(each)));
}

function open(files) {
  if (current?.isLoading || !files.length) return;
  const [file] = files;
  current?.abort?.abort();
  current = { file, chosen: {}, edits: new Map(), token: newId() };
  part("form").reset();
  part("name").textContent = file.name;
  part("table").value = suggestedName(file);
  part("options").hidden = part("query").hidden = true;
  part("load").hidden = part("fields").hidden = false;
  part("close").textContent = "Cancel";
  showSource();
  if (!dialog.open) dialog.showModal();
  if (files.length > 1) return say(note("bad", `These are ${files.length} files. Load them one at a time.`));
  const other = "Load larger files with byoc sql, or from a bucket with a pipe.";
  if (file.size > page.maxFileBytes) return say(note("bad", `The file has ${size(file.size)}, and this page takes up to ${size(page.maxFileBytes)}. ${other}`));
  read();
}

// Without accents, because a name that has them needs quotes in every query.
function suggestedName(file) {
  const plain = file.name.toLowerCase().normalize("NFD").replace(/(?<=[a-z])\p{M}+/gu, "").replaceAll("ß", "ss").normalize();
  return plain.replace(/\.\w+$/, "").replace(/[^\p{L}\w]+/gu, "_").replace(/_$/, "");
}

async function read() {
  current.abort?.abort();
  const { signal } = current.abort = new AbortController();
  const { file, chosen } = current;
  const options = {};
  current.source = undefined;
  showSource();
  say(note("", page.state === "idle" ? "Waking the service…" : "Reading the file…"));
  try {
    const source = await (await isParquet(file) ? readParquet : readCsv)(file, { chosen, options, describe, signal });
    await wake();
    if (!schema.databases.length) await workspace.refresh();
    signal.throwIfAborted();
    current.source = source;
    say();
  } catch (error) {
    if (signal.aborted) return;
    say(problem(error));
  }
  part("options").hidden = !options.encoding;
  for (const [name, value] of Object.entries(options)) part("options").elements[name].value = value;
  part("options").elements.total.closest(".field").hidden = options.total === undefined;
  part("options").elements.century.closest(".field").hidden = !(current.source?.hasShortYears && options.dates);
  showSource();
}

function showSource() {
  const { file, source } = current;
  part("facts").textContent = [size(file.size), ...source?.remarks ?? []].filter(Boolean).join(" · ");
  part("target").hidden = part("load").disabled = !source;
  if (!source) return void (part("load").textContent = "Load");
  current.database ??= workspace.database();
  part("database").replaceChildren(...schema.targets.map((name) => new Option(name, name, false, name === current.database)));
  showColumns();
}

async function showColumns() {
  const { source } = current;
  current.database = part("database").value;
  const table = !isNew() && findTable(chosenTable());
  part("load").disabled = true; // the targets are still those of another table
  const existing = table ? (await columnsOf(table).catch(() => [])).filter((each) => !["MATERIALIZED", "ALIAS"].includes(each.defaultKind)) : [];
  if (source !== current.source || table !== (!isNew() && findTable(chosenTable()))) return;
  part("load").disabled = Boolean(current.isLoading);
  const names = isNew() ? [] : schema.tables.filter((each) => each.database === current.database).map((each) => new Option(each.name));
  part("tables").replaceChildren(...names);
  part("sorting").closest(".field").hidden = !isNew();
  part("sorting").replaceChildren(new Option("Nothing", ""), ...source.columns.map(({ name }) => new Option(name, name, false, name === current.sortedBy)));
  part("load").textContent = `${isNew() ? "Create and load" : "Add"} ${source.rows ? count(source.rows, "row") : "the rows"}`;
  const rows = source.columns.map((column, index) => (isNew() ? newColumn(column, index) : mappedColumn(column, index, existing)));
  current.targets = () => rows.map((each) => each.target()).filter(Boolean);
  part("columns").replaceChildren(...source.columns.map(({ name, example, remark }, index) => element(
    "tr", {},
    element("td", {}, element("b", {}, name), example && element("code", {}, example.slice(0, 60)), remark && element("small", {}, remark)),
    element("td", {}, element("div", { className: "row" }, ...rows[index].controls)),
  )));
}

// Edits belong to a column of the file, so they outlast another target and other options.
function editsOf({ name }) {
  if (!current.edits.has(name)) current.edits.set(name, {});
  return current.edits.get(name);
}

function newColumn(column, index) {
  const edits = editsOf(column);
  const input = (key, properties) => element("input", {
    type: "text", value: edits[key] ?? column[key], required: true, oninput: ({ target }) => (edits[key] = target.value), ...properties,
  });
  const name = input("name", { ariaLabel: `Name of ${column.name}` });
  const type = input("type", { ariaLabel: `Type of ${column.name}`, className: "mono", spellcheck: false });
  type.setAttribute("list", "import-types");
  return { controls: [name, type], target: () => ({ index, name: name.value.trim(), type: type.value }) };
}

// A column without a match has to be chosen or skipped.
function mappedColumn(column, index, existing) {
  const edits = editsOf(column);
  const named = (name) => existing.find((each) => each.name === name);
  const match = (name) => named(name) ?? existing.find((each) => each.name.toLowerCase() === name.toLowerCase());
  const choices = existing.map(({ name, type }) => new Option(`${name} (${type})`, name));
  const select = element("select", { required: existing.length > 0, ariaLabel: `Column for ${column.name}` }, new Option("Choose…", ""), new Option("Do not load", SKIP), ...choices);
  select.value = edits.target === SKIP ? SKIP : (edits.target ? named(edits.target) : match(edits.name?.trim() ?? column.name) ?? match(column.name))?.name ?? "";
  select.onchange = () => (edits.target = select.value);
  return { controls: [select], target: () => named(select.value) && { ...named(select.value), index } };
}

async function load() {
  if (current.isLoading || current.isFinished) return;
  const table = chosenTable();
  const { source } = current;
  let isCreated = false;
  setLoading(true);
  say(note("", "Checking every value…"));
  try {
    if (!isNew() && !findTable(table)) throw new FileProblem(`There is no table ${tableName(table)}.`);
    if (!current.targets().length) throw new FileProblem("No column is chosen.");
    const targets = isNew() ? await resolveTypes(current.targets()) : current.targets();
    const content = await source.insert(targets);
    if (isNew()) await createTable(table, targets, targets[part("sorting").selectedIndex - 1]);
    isCreated = isNew();
    const before = await countRows(table);
    current.abort.signal.throwIfAborted();
    say(note("", paragraph(`Loading ${size(content.rows.size)}…`), element("progress", { ariaLabel: "Loading" })));
    const execution = current.execution = insertion(table, targets, content, current.token);
    await execution.run(content.rows);
    const after = await countRows(table);
    const [kind, text] = report(execution, { table, before, after, expected: source.rows });
    say(note(kind, paragraph(isCreated && kind === "bad" && "The table was created. ", text), execution.error?.status && element("pre", { tabIndex: 0 }, execution.error.message)));
    // A failing materialized view leaves the rows in the table.
    if (execution.state !== "failed" || after !== before || after === undefined) finish(table);
  } catch (error) {
    say(problem(error, isCreated ? "The table was created, and is empty." : "Nothing was loaded."));
  }
  current.execution = undefined;
  await workspace.refresh();
  setLoading(false);
  if (current.abort.signal.aborted) finish(findTable(table));
  if (isCreated) {
    part("mode").value = "existing";
    showColumns();
  }
}

function setLoading(isLoading) {
  current.isLoading = part("fields").disabled = part("load").disabled = isLoading;
}

// The same file cannot be sent again by a second click.
function finish(table) {
  current.isFinished = part("load").hidden = part("fields").hidden = true;
  part("close").textContent = "Close";
  part("query").hidden = !table;
  part("query").onclick = () => {
    dialog.close();
    workspace.query(`SELECT * FROM ${tableName(table)} LIMIT 100`);
  };
}

function problem(error, consequence) {
  if (error.name === "AbortError") return note("busy", `Cancelled. ${consequence}`);
  return error.exceptionCode && error.status ? note("bad", paragraph("ClickHouse refused this. ", consequence), element("pre", { tabIndex: 0 }, error.message)) : note("bad", paragraph(error.message, " ", consequence));
}
