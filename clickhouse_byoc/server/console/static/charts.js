"use strict";

function drawCharts(root) {
  const style = getComputedStyle(document.documentElement);
  const colors = ["--accent", "--good", "--busy", "--bad", "--quiet"].map((name) => style.getPropertyValue(name));
  for (const element of root.querySelectorAll("[data-chart]:not([data-drawn])")) {
    element.dataset.drawn = "";
    const chart = JSON.parse(element.querySelector("template").content.textContent);
    const axis = { stroke: resolved(colors[4], element), grid: { stroke: resolved("var(--line)", element), width: 1 } };
    const series = chart.series.map((each, index) => ({
      label: each.label,
      stroke: resolved(colors[index % 4], element),
      width: 1.5,
      dash: each.dashed ? [6, 4] : undefined,
      // Without a pointer there is no index: the legend has the latest value.
      value: (_, value, __, index) => shown(index == null ? latest(each.values) : value, chart.unit),
    }));
    const options = {
      width: element.clientWidth || 300,
      height: 190,
      series: [{ label: "Time", value: (_, at) => (at == null ? "latest" : clock.format(at * 1000)) }, ...series],
      axes: [axis, { ...axis, size: 56, values: (_, ticks) => ticks.map(number) }],
      scales: { y: { range: (_, low, high) => [Math.min(0, low), high > 0 ? high * 1.1 : 1] } },
      cursor: { sync: { key: "time" } },
    };
    const plot = new uPlot(options, [chart.times, ...chart.series.map((each) => each.values)], element);
    new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height: 190 })).observe(element);
  }
}

// The canvas does not understand light-dark(), so an element resolves the color.
function resolved(color, element) {
  const probe = document.createElement("span");
  probe.style.color = color;
  element.append(probe);
  const found = getComputedStyle(probe).color;
  probe.remove();
  return found;
}

const latest = (values) => values.findLast((value) => value != null);
const shown = (value, unit) => (value == null ? "–" : number(value) + (unit ? ` ${unit}` : ""));
const clock = new Intl.DateTimeFormat(undefined, { dateStyle: "short", timeStyle: "short" });
const number = (value) => new Intl.NumberFormat(undefined, { notation: "compact", maximumFractionDigits: 2 }).format(value);

onContent(drawCharts);
