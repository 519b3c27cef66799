// A CSV file as columns and rows. A column gets a type only if each of its values has one reading in it.

import { FileProblem, decodeText, detectEncoding, detectLayout, isBlank, records } from "./csv.js";
import { count, pause } from "./dom.js";
import { isNullable, isNumber, isTime, plainType } from "./language.js";
import { ColumnStyles, isAmount } from "./styles.js";
import { converter, isCode, isMissing, losesDigits, widerType } from "./values.js";

const SAMPLE_ROWS = 100;
const SLICE_MS = 30;
const EXACT_CSV = "input_format_csv_detect_header = 0, input_format_csv_trim_whitespaces = 0, date_time_input_format = 'best_effort'";
const TRUTH = /^\s*(true|false)\s*$/i;
const TOTAL = /^\s*(grand )?(total|totals|totale|totaal|sum|summe|gesamt|gesamtsumme|gesamtergebnis):?\s*$/i;
const TYPE_ADVICE = "Enter a number type to load it as a number.";

const quoted = (text) => `"${text.replaceAll('"', '""')}"`;
const shown = (text) => `“${text.length > 40 ? `${text.slice(0, 40)}…` : text}”`;

// `chosen` has the options that the person has set. The others are detected, and written to `options` as they become known.
export async function readCsv(file, { chosen, options, signal }) {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const decide = (detected) => Object.assign(options, detected, chosen);
  const text = decodeText(bytes, decide({ encoding: detectEncoding(bytes), header: "", century: "1950" }).encoding);
  const { delimiter, skip } = decide(detectLayout(text));
  if (!delimiter) throw new FileProblem("Several delimiters fit this file. Choose one under Delimiter.");
  const start = [];
  for (const record of records(text, delimiter, skip)) if (!isBlank(record.fields) && start.push(record) > SAMPLE_ROWS) break;
  if (!start.length) throw new FileProblem("The file has no rows.");
  const [first] = start;
  const header = (options.header ||= requireNames(start)) === "names";
  const sample = start.slice(header ? 1 : 0).map((each) => each.fields);
  if (!sample.length) throw new FileProblem("The file has only one line, which is read as the names of the columns.");
  const total = findTotal(text, delimiter);
  if (total && !(options.total ??= "")) throw new FileProblem(`The last line starts with ${shown(total.word)}. Choose under Last line what it is.`);
  const table = total && options.total === "skip" ? text.slice(0, total.start) : text;
  const eachRow = (visit) => visitRows(records(table, delimiter, skip), { first, header, signal }, visit);
  const columns = uniqueNames(first.fields.map((each) => (header ? each.trim() : ""))).map((name) => ({ name, styles: new ColumnStyles(options) }));
  const { rows, blanks } = await eachRow(({ fields }) => columns.forEach(({ styles }, index) => styles.observe(fields[index])));
  await fitTypes(columns, sample, eachRow);
  addRemarks(columns, sample);
  const remarks = [count(rows, "row"), header && `names from line ${first.line}`, blanks && `${count(blanks, "empty line")} skipped`];
  const hasShortYears = columns.some(({ styles }) => styles.hasShortYears);
  return { columns, rows, remarks, hasShortYears, insert: (targets) => insert(targets, columns, eachRow) };
}

// "Region,2025" and "North,1200" look alike, so only a line without anything like a value is taken for names.
function requireNames([first, ...others]) {
  const { numbers, dates } = new ColumnStyles({});
  const shape = (text = "") => text.replace(/\d+/g, "0");
  const isValue = (text) => TRUTH.test(text) || numbers.recognizes(text) || dates.recognizes(text) || /^\P{L}*\d\P{L}*$/u.test(text);
  const recurs = (text, index) => text.trim() && others.some(({ fields }) => shape(fields[index]) === shape(text));
  const doubtful = first.fields.find((text, index) => isValue(text) || recurs(text, index));
  const choice = "Choose under First line what it is.";
  if (doubtful) throw new FileProblem(`Line ${first.line} has ${shown(doubtful)}, which can be a name or a value. ${choice}`);
  if (first.fields.slice(1).filter((text) => !text.trim()).length < first.fields.length / 2) return "names";
  throw new FileProblem(`Line ${first.line} has few names. If it is a title, skip the lines above the table. Otherwise: ${choice}`);
}

// A spreadsheet's line of totals would double each sum.
function findTotal(text, delimiter) {
  let end = text.length;
  while (end && /[\s",;|]/.test(text[end - 1])) end--;
  const start = Math.max(text.lastIndexOf("\n", end - 1), text.lastIndexOf("\r", end - 1)) + 1;
  const word = text.slice(start, end).replaceAll('"', "").split(delimiter).find((each) => each.trim());
  return TOTAL.test(word) && { word, start };
}

function uniqueNames(names) {
  const taken = new Set();
  return names.map((name, index) => {
    let found = name.replace(/\s+/g, " ") || `c${index + 1}`;
    while (taken.has(found)) found += `_${index + 1}`;
    taken.add(found);
    return found;
  });
}

// Lets the browser draw in between. In a file with one column, an empty line between rows is a missing value.
async function visitRows(all, { first, header, signal }, visit) {
  const width = first.fields.length;
  const counts = { rows: 0, blanks: 0 };
  let waiting = [];
  let since = performance.now();
  for (const record of all) {
    if (record.line < first.line || (header && record.line === first.line)) continue;
    if (isBlank(record.fields)) {
      if (width === 1) waiting.push(record);
      else counts.blanks++;
      continue;
    }
    if (record.fields.length < width || !isBlank(record.fields.slice(width))) {
      throw new FileProblem(`Line ${record.line} has ${count(record.fields.length, "field")}, but line ${first.line} has ${width}. Correct the line, choose another delimiter, or skip the lines above the table.`);
    }
    for (const each of [...waiting, record]) visit(each, counts.rows++);
    waiting = [];
    if (counts.rows % 256 === 0 && performance.now() - since > SLICE_MS) {
      await pause(0);
      signal.throwIfAborted();
      since = performance.now();
    }
  }
  return { rows: counts.rows, blanks: counts.blanks + waiting.length };
}

// Each column starts with the narrowest type of its kind, and widens it until all values fit.
async function fitTypes(columns, sample, eachRow) {
  await eachRow(({ line, fields }) => columns.forEach((column, index) => {
    const text = fields[index];
    if (isMissing(text)) return void (column.hasGaps = true);
    if (!column.type) {
      column.example = text;
      setType(column, narrowestType([text, ...sample.map((each) => each[index]).filter((each) => !isMissing(each))], column.styles));
    }
    for (let why; column.type !== "String" && (why = objection(column, text));) {
      setType(column, widerType(column.type));
      if (column.type === "String") column.remark = `Text, because line ${line} has ${shown(text)}${why}`;
    }
  }));
}

const setType = (column, type) => Object.assign(column, { type, convert: converter(type, column.styles), isNumeric: isNumber(type) });

// A column of mostly numbers or dates is checked as one, so that the remark names the value that makes it text.
function narrowestType(texts, { numbers, dates }) {
  const most = (holds) => texts.filter(holds).length > texts.length / 2;
  if (most((text) => TRUTH.test(text))) return "Bool";
  if (most((text) => numbers.recognizes(text))) return "Int64";
  if (most((text) => dates.recognizes(text))) return texts.some((text) => text.includes(":")) ? "DateTime" : "Date";
  return "String";
}

// The end of a sentence on why the column's type is not suggested for the value, or "" if it is.
function objection(column, text) {
  const { type, styles, convert, isNumeric } = column;
  const plain = convert(text);
  if (plain === null) return styles.advice(text) ? `, which is ambiguous. ${styles.advice(text)}` : ".";
  if (!isNumeric) return (type === "Bool" ? TRUTH.test(text) : styles.date(text)) ? "" : ".";
  if (isCode(text)) return `, which can be a code. ${TYPE_ADVICE}`;
  if (!styles.numbers.chosen && isAmount(text)) return `, which is more than a number. ${TYPE_ADVICE}`;
  if (type !== "Float64") return /[.e]/i.test(styles.number(text)) ? "." : "";
  if (losesDigits(plain)) return ", which Float64 would round. Enter a Decimal type to load it as a number.";
  if (!/^\d{1,3}\.\d\d?$/.test(text) || styles.numbers.chosen) return "";
  column.spellings ??= new Map();
  const earlier = column.spellings.get(Number(text)) ?? text;
  column.spellings.set(Number(text), earlier);
  return earlier === text ? "" : ` after ${shown(earlier)}, which can be two versions. ${TYPE_ADVICE}`;
}

function addRemarks(columns, sample) {
  columns.forEach((column, index) => {
    const filled = sample.map((fields) => fields[index]).filter((text) => text.trim());
    const all = (holds) => filled.length > 0 && filled.every(holds);
    column.type ??= "String";
    if (column.type === "String") {
      if (filled.some((text) => text !== text.trim())) column.remark ||= "Spaces around the values are kept.";
      return;
    }
    const { doubtful } = isTime(column.type) ? column.styles.dates : column.styles.numbers;
    const example = doubtful ?? column.example;
    const plain = column.type === "Float64" ? String(Number(column.convert(example))) : column.convert(example);
    if (plain !== example.trim() && (doubtful || column.convert(example) !== example.trim())) column.remark = `${shown(example)} is read as ${plain}.`;
    if (column.isNumeric && /date|day|datum|time|(^|_)at$/i.test(column.name) && all((text) => text > 20_000 && text < 60_000)) {
      column.remark ||= "These may be days of a spreadsheet. They stay numbers: format them as dates there.";
    }
    if (column.hasGaps) column.type = `Nullable(${column.type})`;
  });
}

// Each target is a column of the table, with the `index` of the file's column.
async function insert(targets, columns, eachRow) {
  const writers = targets.map(({ index, type, defaultKind }) => {
    const { styles } = columns[index];
    const convert = converter(type, styles);
    const isText = plainType(type) === "String";
    const isBool = plainType(type) === "Bool"; // the only type that cannot be quoted
    return ({ line, fields }) => {
      const text = fields[index];
      if (isText ? isNullable(type) && (!text || text === "\\N") : isMissing(text)) {
        if (isNullable(type) || defaultKind) return isNullable(type) ? "\\N" : "";
        throw new FileProblem(`Line ${line} has no value for ${columns[index].name}, and ${type} needs one. Fill it in, or use Nullable(${type}).`);
      }
      const plain = convert(text);
      if (plain === null) throw new FileProblem(`Line ${line}, column ${columns[index].name}: ${shown(text)} does not fit ${type}. ${styles.advice(text) || "Correct the value, or choose another type or format."}`);
      return isBool ? plain : quoted(plain);
    };
  });
  const parts = [];
  let lines = [];
  await eachRow((record) => {
    if (lines.push(`${writers.map((write) => write(record)).join(",")}\n`) < 5000) return;
    parts.push(new Blob([lines.join("")]));
    lines = [];
  });
  return { settings: EXACT_CSV, source: "FORMAT CSV", rows: new Blob([...parts, lines.join("")]) };
}
