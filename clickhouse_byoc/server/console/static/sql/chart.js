// A chart of a result: numbers over a time, a number or labels.

import { compact, element, note } from "./dom.js";
import { isNumber, isTime } from "./language.js";

const MAX_SERIES = 6;
const MAX_LABELS = 500;
const LEGEND_PX = 40;

export function chart(result) {
  const { columns } = result;
  const numbers = [...columns.keys()].filter((column) => isNumber(columns[column].type));
  if (!numbers.length || columns.length < 2 || !result.rows.length) {
    return note("", "A chart needs rows with at least two columns, one of which has numbers.");
  }
  const first = Math.max(0, columns.findIndex((each) => isTime(each.type)));
  const names = (indexes) => indexes.map((column) => [column, columns[column].name]);
  const x = choice("X axis", names([...columns.keys()]), first);
  const y = choice("Values", [["", "All numbers"], ...names(numbers)], "");
  const kind = choice("Type", [["line", "Line"], ["bars", "Bars"]], isScale(columns[first]) ? "line" : "bars");
  const remark = element("span", { className: "quiet small" });
  const area = element("div", { className: "plot", role: "group", ariaLabel: "Chart of the result" });
  let plot;

  function draw() {
    plot?.destroy();
    plot = undefined;
    if (!area.isConnected) return document.removeEventListener("themechange", draw);
    const across = Number(x.control.value);
    const wanted = y.control.value ? [Number(y.control.value)] : numbers.filter((column) => column !== across);
    const drawn = points(result, across, wanted.slice(0, MAX_SERIES));
    remark.textContent = [drawn.remark, wanted.length > MAX_SERIES && `The first ${MAX_SERIES} columns are drawn.`].filter(Boolean).join(" ");
    plot = new uPlot(options(area, drawn, kind.control.value === "bars"), drawn.data, area);
  }

  new ResizeObserver(() => (plot ? plot.setSize(sizeOf(area)) : draw())).observe(area);
  document.addEventListener("themechange", draw);
  return element("div", { className: "result-chart" }, element("div", { className: "row", onchange: draw }, x, y, kind, remark), area);
}

const isScale = (column) => isTime(column.type) || isNumber(column.type);
const sizeOf = (area) => ({ width: area.clientWidth, height: Math.max(120, area.clientHeight - LEGEND_PX) });
const finite = (text) => (text !== null && Number.isFinite(Number(text)) ? Number(text) : null);
// Times are drawn as ClickHouse wrote them, whatever the zone of the browser.
const instant = (text) => Date.parse(text?.length > 10 ? `${text.replace(" ", "T")}Z` : text) / 1000;

function points({ columns, rows }, across, series) {
  const x = columns[across];
  const place = (row, index) => (isTime(x.type) ? instant(row[across]) : isNumber(x.type) ? finite(row[across]) : index);
  const placed = (isScale(x) ? rows : rows.slice(0, MAX_LABELS)).map((row, index) => [place(row, index), row]);
  const kept = placed.filter(([at]) => Number.isFinite(at)).sort((a, b) => a[0] - b[0]);
  return {
    x,
    series: series.map((column) => ({ name: columns[column].name, text: (index) => kept[index]?.[1][column] })),
    label: (index) => kept[index]?.[1][across],
    data: [kept.map(([at]) => at), ...series.map((column) => kept.map(([, row]) => finite(row[column])))],
    remark: kept.length < rows.length && `${kept.length} of ${rows.length} rows are drawn.`,
  };
}

function options(area, { x, series, label, data }, hasBars) {
  const color = (name) => {
    area.style.color = `var(${name})`; // the canvas does not understand light-dark()
    const found = getComputedStyle(area).color;
    area.style.color = "";
    return found;
  };
  const axis = { font: `12px ${getComputedStyle(area).fontFamily}`, stroke: color("--quiet"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false } };
  const short = (index) => label(index)?.slice(0, 12) ?? "";
  const labels = { incrs: [1, 2, 5, 10, 20, 50, 100], size: 30, space: 8 + 7 * Math.max(...data[0].slice(0, MAX_LABELS).map((_, index) => short(index).length)), grid: { show: false }, values: (_, ticks) => ticks.map(short) };
  const step = data[0].reduce((least, at, index) => Math.min(least, at - data[0][index - 1] || Infinity), Infinity);
  const gap = Number.isFinite(step) ? step : 1;
  const margin = hasBars || data[0].length < 2 ? gap / 2 : 0;
  const width = (gap * 0.8) / series.length;
  const bars = (index) => uPlot.paths.bars({
    disp: { x0: { unit: 1, values: () => data[0].map((at) => at - gap * 0.4 + index * width) }, size: { unit: 1, values: () => [width] } },
  });
  return {
    ...sizeOf(area),
    tzDate: (at) => uPlot.tzDate(new Date(at * 1000), "Etc/UTC"),
    scales: {
      x: { time: isTime(x.type), range: (_, low, high) => [low - margin, high + margin] },
      y: { range: (_, low, high) => [Math.min(0, low * 1.05), Math.max(0, high * 1.05) || (low < 0 ? 0 : 1)] },
    },
    axes: [isScale(x) ? axis : { ...axis, ...labels }, { ...axis, size: 60, values: (_, ticks) => ticks.map((at) => (ticks.every((each) => Math.abs(each) < 10_000) ? String(at) : compact(at))) }],
    series: [
      { label: x.name, value: (_, __, ___, index) => label(index) ?? "–" },
      ...series.map(({ name, text }, index) => ({
        label: name,
        stroke: color(`--series-${index + 1}`),
        value: (_, __, ___, row) => text(row) ?? "–",
        ...(hasBars ? { fill: color(`--series-${index + 1}`), width: 0, paths: bars(index), points: { show: false } } : { width: 1.5 }),
      })),
    ],
  };
}

function choice(label, entries, value) {
  const select = element("select", {}, ...entries.map(([key, text]) => new Option(text, key, false, key === value)));
  return element("label", { className: "inline" }, label, select);
}
