"use strict";

/** Round numbers where a kB is 1024 bytes. */
const BYTE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const charts = new Map();

/** A time of the axis, as exact as the step between two of them, both in seconds. */
function moment(time, step) {
  const parts = step >= 86400 ? { day: "numeric", month: "short" }
    : { hour: "2-digit", minute: "2-digit", ...(step < 60 && { second: "2-digit" }), hourCycle: "h23" };
  return new Intl.DateTimeFormat([], parts).format(time * 1000);
}

function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

function newChart(holder, lines, format, least, incrs) {
  const axis = { stroke: () => colour("--quiet"), grid: { stroke: () => colour("--line") } };
  return new uPlot({
    width: holder.clientWidth,
    height: 170,
    series: [
      { label: "Time", value: (u, v) => v == null ? "" : new Date(v * 1000).toLocaleString([], { hourCycle: "h23" }) },
      ...lines.map((label, index) => ({
        label,
        stroke: () => colour(["--held", "--behind", "--bad"][index]),
        width: 2,
        points: { show: false },
        value: (u, v) => v == null ? "" : format(v),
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
    holder.textContent = points.length < 2 ? options[0][0] + ": collecting samples" : "";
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
  plot(card.querySelector(".rate"), slot.rate, thousandths, ["Events written"], value => number(value) + "/s", 1);
  plot(card.querySelector(".lag"), slot.lag, thousandths, ["Delivery lag"], value => number(value) + " s", 1);
  plot(card.querySelector(".wal"), retained, [([, value]) => value, ([time]) => unconfirmed.get(time) ?? null, () => limit],
    ["WAL retained", "Unconfirmed", "Limit"], bytes, 1024, BYTE_STEPS);
}

addEventListener("resize", () => charts.forEach(chart =>
  chart.setSize({ width: chart.root.parentElement.clientWidth, height: 170 })));
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => charts.forEach(chart => chart.redraw()));
