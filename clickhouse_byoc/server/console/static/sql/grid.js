// A table of any size. Only the cells in view exist.

import { element } from "./dom.js";
import { isNumber } from "./language.js";

const ROW_PX = 28;
const HEAD_PX = 46;
const CHARACTER_PX = 7.9;
const PADDING_PX = 26;
const MAX_COLUMN_CHARACTERS = 60;
const MAX_CELL_CHARACTERS = 300;
const MAX_DETAIL_CHARACTERS = 50_000;
const SPARE_ROWS = 6;
const MEASURED_ROWS = 200;
const UNPRINTABLE = /([\0-\x1f\x7f\udc80-\udcff])/u;
const UNPRINTABLE_IN_TEXT = /([\0-\x08\x0b-\x1f\x7f\udc80-\udcff])/u;
const ESCAPES = { "\n": "\\n", "\t": "\\t", "\r": "\\r", "\0": "\\0" };
const MOVES = { ArrowDown: [1, 0], ArrowUp: [-1, 0], ArrowRight: [0, 1], ArrowLeft: [0, -1], PageDown: [10, 0], PageUp: [-10, 0], End: [Infinity, 0], Home: [-Infinity, 0] };

// NULL and escapes are marked, so that they differ from text that reads the same.
function valueNodes(value, unprintable) {
  if (value === null) return [element("i", { className: "mark" }, "NULL")];
  const escape = (found) => ESCAPES[found] ?? `\\x${(found.charCodeAt(0) & 0xff).toString(16).toUpperCase().padStart(2, "0")}`;
  return value.split(unprintable).map((part, index) => (index % 2 ? element("i", { className: "mark" }, escape(part)) : part));
}

export function grid({ columns, rows, summaries = [] }, label) {
  const total = rows.length + summaries.length;
  const valuesOf = (row) => rows[row] ?? summaries[row - rows.length].values;
  const gutter = Math.max(String(rows.length).length, summaries.length ? 6 : 2) * CHARACTER_PX + PADDING_PX;
  const widths = columnWidths(columns, [...rows.slice(0, MEASURED_ROWS), ...rows.slice(-MEASURED_ROWS), ...summaries.map((each) => each.values)]);
  const edges = widths.reduce((found, width) => (found.push(found.at(-1) + width), found), [gutter]);
  const classes = columns.map((each) => (isNumber(each.type) ? "number" : ""));
  const table = element("table", { ariaRowCount: total + 1, ariaColCount: columns.length + 1 });
  const area = element("div", {}, table);
  const scroller = element("div", { className: "cells", tabIndex: 0, role: "region", ariaLabel: label }, area);
  const detail = element("div", { className: "cell-detail", hidden: true, tabIndex: 0, role: "status", ariaLabel: "Selected value" });
  Object.assign(area.style, { height: `${HEAD_PX + total * ROW_PX}px`, width: `${edges.at(-1)}px` });
  let selected;

  function draw() {
    const { scrollTop, scrollLeft, clientHeight, clientWidth } = scroller;
    const first = Math.max(0, Math.floor(scrollTop / ROW_PX) - SPARE_ROWS);
    const end = Math.min(total, Math.ceil((scrollTop + clientHeight) / ROW_PX) + SPARE_ROWS);
    const shown = [...columns.keys()].filter((column) => edges[column + 1] > scrollLeft - 200 && edges[column] < scrollLeft + clientWidth + 200);
    const head = element("tr", { ariaRowIndex: 1 }, sized(element("th", { scope: "col" }, "#"), gutter), ...shown.map(heading));
    const body = Array.from({ length: end - first }, (_, offset) => line(first + offset, shown));
    table.replaceChildren(element("thead", {}, head), element("tbody", {}, ...body));
    Object.assign(table.style, { top: `${first * ROW_PX}px`, left: `${edges[shown[0]] - gutter}px`, width: `${edges[shown.at(-1) + 1] - edges[shown[0]] + gutter}px` });
  }

  function heading(column) {
    const { name, type } = columns[column];
    const properties = { scope: "col", className: classes[column], title: `${name}\n${type}`, ariaColIndex: column + 2 };
    return sized(element("th", properties, element("b", {}, name), element("small", {}, type)), widths[column]);
  }

  function line(row, shown) {
    const cells = shown.map((column) => {
      const value = valuesOf(row)[column];
      const className = classes[column] + (selected?.row === row && selected.column === column ? " selected" : "");
      return element("td", { className, onclick: () => select(row, column) }, ...valueNodes(value && value.slice(0, MAX_CELL_CHARACTERS), UNPRINTABLE));
    });
    const title = element("th", { scope: "row" }, summaries[row - rows.length]?.title ?? row + 1);
    return element("tr", { ariaRowIndex: row + 2, className: row < rows.length ? "" : "summary" }, title, ...cells);
  }

  function select(row, column) {
    if (!total) return;
    selected = { row: within(row, 0, total - 1), column: within(column, 0, columns.length - 1) };
    const { name, type } = columns[selected.column];
    const value = valuesOf(selected.row)[selected.column];
    const nodes = valueNodes(value && value.slice(0, MAX_DETAIL_CHARACTERS), UNPRINTABLE_IN_TEXT);
    const rest = value?.length > MAX_DETAIL_CHARACTERS ? ". Only the beginning is shown. Ctrl+C copies all of it." : "";
    detail.replaceChildren(element("span", { className: "quiet" }, `${name}: ${type}${rest}`), element("pre", {}, ...nodes));
    detail.hidden = false;
    const top = selected.row * ROW_PX;
    scroller.scrollTop = within(scroller.scrollTop, top + ROW_PX + HEAD_PX - scroller.clientHeight, top);
    scroller.scrollLeft = within(scroller.scrollLeft, edges[selected.column + 1] - scroller.clientWidth, edges[selected.column] - gutter);
    draw();
  }

  scroller.onscroll = draw;
  scroller.onkeydown = (event) => {
    if (!MOVES[event.key]) return;
    event.preventDefault();
    const [down, right] = MOVES[event.key];
    select((selected?.row ?? -1) + down, (selected?.column ?? 0) + right);
  };
  scroller.oncopy = (event) => {
    if (!selected || !getSelection().isCollapsed) return;
    event.preventDefault();
    event.clipboardData.setData("text/plain", valuesOf(selected.row)[selected.column] ?? "NULL");
  };
  new ResizeObserver(() => scroller.isConnected && draw()).observe(scroller);
  return element("div", { className: "result-grid" }, scroller, detail);
}

function columnWidths(columns, rows) {
  return columns.map(({ name, type }, column) => {
    const longest = Math.max(name.length, Math.min(type.length, 28) * 0.9, ...rows.map((row) => (row[column] ?? "NULL").length + 1));
    return Math.ceil(Math.min(longest, isNumber(type) ? Infinity : MAX_COLUMN_CHARACTERS) * CHARACTER_PX + PADDING_PX);
  });
}

const within = (value, low, high) => Math.min(Math.max(value, low), high);

function sized(cell, width) {
  cell.style.width = `${width}px`;
  return cell;
}
