// Draws each element with data-chart (charts.py), and follows the changes of that attribute.
(() => {
  "use strict";

  const HEIGHT = 170;
  const COLORS = 6;
  const drawn = new Map();
  const clock = new Intl.DateTimeFormat(undefined, { dateStyle: "short", timeStyle: "short" });
  const compact = new Intl.NumberFormat(undefined, { notation: "compact", maximumSignificantDigits: 3 });
  const resizes = new ResizeObserver((entries) => entries.forEach(({ target }) => fit(target)));

  function drawAll() {
    for (const element of drawn.keys()) if (!element.isConnected) erase(element);
    for (const element of document.querySelectorAll("[data-chart]")) {
      if (drawn.get(element)?.text !== element.dataset.chart) draw(element);
    }
  }

  function draw(element) {
    const text = element.dataset.chart;
    const chart = JSON.parse(text);
    const data = [chart.times, ...chart.series.map((each) => each.values)];
    const lines = JSON.stringify([chart.unit, chart.series.map((each) => each.label)]);
    let plot = drawn.get(element)?.plot;
    // New values of the same lines keep the pointer's position, and the lines that were turned off.
    if (drawn.get(element)?.lines === lines) plot.setData(data);
    else {
      erase(element);
      plot = new uPlot(options(chart, element), data, element);
    }
    drawn.set(element, { text, lines, plot });
    resizes.observe(element);
  }

  function erase(element) {
    drawn.get(element)?.plot.destroy();
    drawn.delete(element);
    resizes.unobserve(element);
  }

  function fit(element) {
    if (element.clientWidth) drawn.get(element)?.plot.setSize({ width: element.clientWidth, height: HEIGHT });
  }

  function options(chart, element) {
    const color = (name) => resolve(`var(--${name})`, element);
    const axis = { stroke: color("quiet"), font: `11px ${getComputedStyle(element).fontFamily}`, ticks: { show: false } };
    // Without a pointer the legend has the end of the chart. A line that ended earlier has no value there.
    const at = (plot, series, index) => plot.data[series].at(index ?? -1);
    // One peak decides the unit of the axis, but the legend still says 15 ms and not 0.00025 min.
    const units = [...chart.smallerUnits, [chart.unit, 1]];
    const shown = (value) => {
      if (value == null) return "–";
      const [unit, size] = units.findLast(([, size]) => !value || value >= size) ?? units[0];
      return `${compact.format(value / size)} ${unit}`.trim();
    };
    const series = chart.series.map((each, index) => ({
      label: each.label,
      stroke: color(each.dashed ? "quiet" : `series-${(index % COLORS) + 1}`),
      width: each.dashed ? 1 : 1.75,
      dash: each.dashed ? [5, 4] : undefined,
      points: { show: false, filter: lonePoints, size: 5 },
      value: (plot, _, series, index) => shown(at(plot, series, index)),
    }));
    return {
      width: element.clientWidth || 300,
      height: HEIGHT,
      series: [{ label: "At", value: (plot, _, series, index) => clock.format(at(plot, series, index) * 1000) }, ...series],
      axes: [
        { ...axis, size: 24, space: 70, grid: { show: false }, values: timeLabels },
        { ...axis, size: 48, grid: { stroke: color("line"), width: 1 }, values: (_, ticks) => ticks.map(compact.format) },
      ],
      scales: { y: { range: (_, low, high) => [Math.min(0, low), high > 0 ? high * 1.1 : 1] } },
      cursor: { sync: { key: "time" }, y: false },
    };
  }

  function timeLabels(_, ticks, __, ___, step) {
    const parts = step >= 86400 ? { month: "short", day: "numeric" } : { timeStyle: step < 60 ? "medium" : "short" };
    const format = new Intl.DateTimeFormat(undefined, parts);
    return ticks.map((each) => format.format(each * 1000));
  }

  // A value between two gaps has no line.
  function lonePoints(plot, series) {
    const values = plot.data[series];
    return [...values.keys()].filter((at) => values[at] != null && values[at - 1] == null && values[at + 1] == null);
  }

  // The canvas does not understand light-dark(), so an element resolves the color.
  function resolve(color, element) {
    const probe = element.appendChild(document.createElement("span"));
    probe.style.color = color;
    const found = getComputedStyle(probe).color;
    probe.remove();
    return found;
  }

  onContent(drawAll);
  document.addEventListener("themechange", () => {
    for (const element of drawn.keys()) erase(element);
    drawAll();
  });
})();
