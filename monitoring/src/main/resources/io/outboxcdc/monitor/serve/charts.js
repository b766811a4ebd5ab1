"use strict";

/** Round numbers where a kB is 1024 bytes. */
const BYTE_STEPS = Array.from({ length: 50 }, (_, power) => 2 ** power);
const CHART_TITLES = { wal: "WAL", lag: "Delivery lag", rate: "Events written" };
const charts = new Map();
/** A hidden chart has no width, and keeps its size until it is shown again. */
const resizing = new ResizeObserver(entries => entries.forEach(({ target }) =>
  target.clientWidth && charts.get(target)?.setSize({ width: target.clientWidth, height: 170 })));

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
    resizing.observe(holder);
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
  card.querySelectorAll(".rate, .lag").forEach(chart => chart.parentElement.hidden = !slot.serves_outbox);
  plot(card.querySelector(".rate"), slot.rate, thousandths, ["Rate"], value => number(value) + "/s", 1);
  plot(card.querySelector(".lag"), slot.lag, thousandths, ["Lag"], value => number(value) + " s", 1);
  plot(card.querySelector(".wal"), retained, [([, value]) => value, ([time]) => unconfirmed.get(time) ?? null, () => limit],
    ["Retained", "Unconfirmed", "Limit"], bytes, 1024, BYTE_STEPS);
  card.querySelector(".wal").classList.toggle("no-limit", limit === null);
}

function forecast(slot) {
  if (slot.state === "LOST" || slot.state === "MISSING") return "the slot is " + slot.state.toLowerCase();
  if (slot.eta_seconds !== null) return slot.eta_event + " in " + duration(slot.eta_seconds);
  return slot.disk_known || slot.wal_limit_bytes ? "no limit approaching" : "unknown: set wal.path or wal.volume";
}

function figures(slot) {
  const list = slot.state === "MISSING" ? [] : [
    ["WAL retained", bytes(slot.retained_bytes)],
    ["WAL limit", slot.wal_limit_bytes ? bytes(slot.wal_limit_bytes) : "none"],
    ["Unconfirmed", bytes(slot.unconfirmed_bytes)],
    ["Delivery lag", lag(slot)],
    ["Forecast", forecast(slot)],
  ];
  if (slot.heartbeat_age_seconds !== undefined) list.push(["Heartbeat age", duration(slot.heartbeat_age_seconds)]);
  if (slot.dead_letters_per_minute !== undefined) {
    list.push(["Dead letters per minute", slot.dead_letters_per_minute.toFixed(1)]);
  }
  if (slot.outbox) {
    list.push(["Outbox", bytes(slot.outbox.bytes) + ", about " + count(slot.outbox.estimated_rows, "row")]);
  }
  if (slot.partitions) {
    const last = slot.partitions[slot.partitions.length - 1].bounds.replace("FOR VALUES ", "");
    list.push(["Partitions", slot.partitions.length + ", the last " + last]);
  }
  return list;
}

function slotKey(slot) {
  return slot.database + "/" + slot.slot;
}

/** `explained` is whether an alert above already gives the cause and the repair. */
function showSlot(slot, explained) {
  const key = slotKey(slot);
  let card = document.querySelector(`article[data-key="${CSS.escape(key)}"]`);
  if (!card) {
    card = element("article");
    card.dataset.key = key;
    card.tabIndex = 0;
    const plots = element("div", "charts");
    for (const [name, caption] of Object.entries(CHART_TITLES)) {
      const figure = element("figure");
      figure.append(element("figcaption", "", caption), element("div", "chart " + name));
      plots.append(figure);
    }
    card.append(element("div", "words"), plots);
    byId("slots").append(card);
  }
  const title = element("div", "title");
  const state = element("span", "quiet");
  state.append(element("span", "state " + HEALTH[slot.health][0], slot.state), " for " + duration(Math.max(0, monitorTime() - slot.since) / 1000));
  title.append(element("h3", "", key), state);
  const words = [title];
  if (!explained) words.push(element("p", "cause", slot.cause.replace(/\.?$/, ".")));
  if (!explained && slot.next) words.push(...advice(slot.next, "next"));
  const numbers = element("dl");
  for (const [name, value] of figures(slot)) {
    const pair = element("div");
    pair.append(element("dt", "", name), element("dd", "", value));
    numbers.append(pair);
  }
  words.push(numbers);
  const reasons = Object.entries(slot.dead_letter_reasons).map(([reason, letters]) => letters + " " + reason);
  if (reasons.length) words.push(element("p", "reasons middling", "Unresolved dead letters: " + reasons.join(", ")));
  card.setAttribute("aria-label", key + " " + slot.state);
  replaceChildren(card.querySelector(".words"), words);
  if (slot.rate) showCharts(card, slot);
}

function removeCard(card) {
  card.querySelectorAll(".chart").forEach(holder => {
    charts.get(holder)?.destroy();
    charts.delete(holder);
    resizing.unobserve(holder);
  });
  card.remove();
}

matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => charts.forEach(chart => chart.redraw()));
