"use strict";

/** Round numbers where a kB is 1024 bytes. */
const BYTE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const CHART_TITLES = { rate: "Events written", lag: "Delivery lag", wal: "WAL" };
const charts = new Map();

/** An axis label, as precise as the step between two labels. Both arguments are in seconds. */
function moment(time, step) {
  const parts = step >= 86400 ? { day: "numeric", month: "short" }
    : { hour: "2-digit", minute: "2-digit", ...(step < 60 && { second: "2-digit" }), hourCycle: "h23" };
  return new Intl.DateTimeFormat([], parts).format(time * 1000);
}

function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

/** A legend entry: the value under the cursor, or else the latest one. */
function legend(format) {
  return (chart, value, series, index) => {
    const shown = index == null ? chart.data?.[series]?.at(-1) : value;
    return shown == null ? "–" : format(shown);
  };
}

function newChart(holder, lines, format, least, incrs) {
  const axis = { stroke: () => colour("--quiet"), grid: { stroke: () => colour("--line") } };
  return new uPlot({
    width: holder.clientWidth,
    height: 170,
    series: [
      { label: "Time", value: legend(time => new Date(time * 1000).toLocaleString([], { hourCycle: "h23" })) },
      ...lines.map((label, index) => ({
        label,
        stroke: () => colour(["--held", "--behind", "--bad"][index]),
        width: 2,
        points: { show: false },
        value: legend(format),
      })),
    ],
    scales: { y: { range: (u, low, high) => [0, Math.max(high * 1.1, least)] } },
    axes: [
      { ...axis, space: 70, values: (u, values, index, space, step) => values.map(value => moment(value, step)) },
      { ...axis, size: 78, ...(incrs && { incrs }), values: (u, values) => values.map(format) },
    ],
  }, [], holder);
}

function plot(holder, points, columns, ...options) {
  if (!charts.has(holder)) {
    holder.textContent = points.length < 2 ? "Collecting samples" : "";
    if (points.length < 2) return;
    charts.set(holder, newChart(holder, ...options));
  }
  charts.get(holder).setData([points.map(([time]) => time / 1000), ...columns.map(column => points.map(column))]);
}

function showCharts(card, slot) {
  const thousandths = [([, value]) => value / 1000];
  const number = value => value.toLocaleString([], { maximumFractionDigits: 2 });
  const unconfirmed = new Map(slot.unconfirmed);
  const retained = slot.retained ?? [];
  // A distant limit would flatten the other lines.
  const limit = retained.some(([, value]) => value > slot.wal_limit_bytes / 20) ? slot.wal_limit_bytes : null;
  plot(card.querySelector(".rate"), slot.rate, thousandths, ["Rate"], value => number(value) + "/s", 1);
  plot(card.querySelector(".lag"), slot.lag, thousandths, ["Lag"], value => number(value) + " s", 1);
  plot(card.querySelector(".wal"), retained, [([, value]) => value, ([time]) => unconfirmed.get(time) ?? null, () => limit],
    ["Retained", "Unconfirmed", "Limit"], bytes, 1024, BYTE_STEPS);
  card.querySelector(".wal").classList.toggle("no-limit", limit === null);
}

addEventListener("resize", () => charts.forEach(chart =>
  chart.setSize({ width: chart.root.parentElement.clientWidth, height: 170 })));
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => charts.forEach(chart => chart.redraw()));
