"use strict";

const HEALTH = {
  HEALTHY: ["good", "Healthy"],
  DEGRADED: ["middling", "Degraded"],
  FAILING: ["bad", "Failing"],
  UNKNOWN: ["middling", "Unknown"],
  NOT_MONITORED: ["quiet", "Not monitored"],
};
const REFRESH_MS = 2000;
const STALE_MS = 30000;
const FLOWING = ["OK"];
const MIDDLING = ["CATCHING_UP", "HELD_BY_TRANSACTION", "BACKPRESSURE", "UNKNOWN"];
const range = document.getElementById("range");

function element(name, className, text) {
  const made = document.createElement(name);
  if (className) made.className = className;
  if (text !== undefined) made.textContent = text;
  return made;
}

function bytes(value) {
  const units = ["bytes", "kB", "MB", "GB", "TB", "PB"];
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit++;
  }
  return (unit === 0 || value >= 100 ? value.toFixed(0) : value.toFixed(1)) + " " + units[unit];
}

function count(number, one) {
  return number + " " + one + (number === 1 ? "" : "s");
}

function duration(seconds) {
  if (seconds < 120) return Math.round(seconds) + " s";
  if (seconds < 7200) return Math.round(seconds / 60) + " min";
  if (seconds < 172800) return Math.round(seconds / 3600) + " h";
  return Math.round(seconds / 86400) + " days";
}

function tone(state) {
  if (FLOWING.includes(state) || state === "RUNNING") return "good";
  return MIDDLING.includes(state) ? "middling" : "bad";
}

/** Preserves the text selection and the focus, because an alert may contain a command to copy. */
function replaceChildren(parent, children) {
  const selection = getSelection();
  if (!selection.isCollapsed && parent.contains(selection.anchorNode)) return;
  const focused = parent.contains(document.activeElement) ? document.activeElement.href : undefined;
  parent.replaceChildren(...children);
  if (focused) [...parent.querySelectorAll("a")].find(link => link.href === focused)?.focus();
}

function forecast(slot) {
  if (slot.eta_seconds !== null) return slot.eta_event + " in " + duration(slot.eta_seconds);
  return slot.disk_known ? "no limit approaching" : "unknown: set wal.path or wal.volume";
}

function figures(slot) {
  const list = slot.state === "MISSING" ? [] : [
    ["WAL retained", bytes(slot.retained_bytes)],
    ["WAL limit", slot.wal_limit_bytes ? bytes(slot.wal_limit_bytes) : "none"],
    ["Unconfirmed", bytes(slot.unconfirmed_bytes)],
    ["Delivery lag", (slot.lag_at_least ? "at least " : "") + duration(slot.lag_seconds)],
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

function showSlot(slot) {
  const key = slot.database + "/" + slot.slot;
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
    document.getElementById("slots").append(card);
  }
  const title = element("div", "title");
  const state = element("span", "quiet");
  state.append(element("span", "state " + tone(slot.state), slot.state), " for " + duration(Math.max(0, Date.now() - slot.since) / 1000));
  title.append(element("h3", "", key), state);
  const words = [title, element("p", "cause", slot.cause.replace(/\.?$/, "."))];
  if (slot.next) words.push(element("p", "next", slot.next));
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
  showCharts(card, slot);
}

function showList(id, items, nothing) {
  replaceChildren(document.getElementById(id), items.length ? items : [element("li", "quiet", nothing)]);
}

function alertItem(alert) {
  const item = element("li");
  const name = element("a", "state " + (alert.severity === "page" ? "bad" : "middling"), alert.name);
  name.href = "docs/how-to/react-to-a-slot-alert.md#" + alert.name.toLowerCase();
  item.append(
    name,
    element("p", "", alert.summary + ". " + alert.detail));
  return item;
}

function showAlerts(alerts) {
  const groups = new Map();
  for (const alert of alerts) {
    const key = alert.subject + "\n" + alert.command;
    groups.set(key, [...groups.get(key) ?? [], alert]);
  }
  const cards = [...groups.values()].map(group => {
    const since = Math.min(...group.map(alert => alert.since));
    const list = element("ul");
    list.append(...group.map(alertItem));
    const card = element("div", "group");
    card.append(element("h3", "", group[0].subject + ", for " + duration((Date.now() - since) / 1000)),
      list, element("code", "", group[0].command));
    return card;
  });
  replaceChildren(document.getElementById("alerts"), cards.length ? cards : [element("p", "group quiet", "None.")]);
}

function showVerdict(health, reason) {
  const verdict = document.getElementById("verdict");
  const text = HEALTH[health][1] + (reason ? ": " + reason : "");
  verdict.className = HEALTH[health][0];
  // Screen readers announce every change.
  if (verdict.textContent !== text) verdict.textContent = text;
}

function showOverview(detail, stale) {
  const worst = Object.values(detail.pipelines).flat().find(stage => stage.health === detail.verdict);
  const reason = worst ? worst.name + " (" + worst.detail + ")" : detail.conditions[0]?.summary;
  if (stale) showVerdict("UNKNOWN", "no current sample");
  else showVerdict(detail.verdict, detail.verdict === "HEALTHY" ? "" : reason);
  replaceChildren(document.getElementById("pipelines"), Object.entries(detail.pipelines).flatMap(([name, stages]) => {
    const strip = element("ol", "stages");
    for (const stage of stages) {
      const [style, label] = HEALTH[stage.health];
      const item = element("li", style);
      item.append(element("strong", "", stage.name + ": " + label), element("p", "", stage.detail));
      strip.append(item);
    }
    return [element("p", "quiet", name), strip];
  }));
}

function connectorItem(connector) {
  const item = element("li");
  const title = element("div", "title");
  title.append(
    element("h3", "", connector.cluster + "/" + connector.connector),
    element("span", "state " + tone(connector.state), connector.state));
  item.append(title);
  if (connector.cause) item.append(element("p", "", connector.cause));
  for (const task of connector.tasks) {
    const line = element("p");
    line.append("Task " + task.id + " ", element("span", "state " + tone(task.state), task.state));
    if (task.cause) line.append(": " + task.cause);
    item.append(line);
  }
  return item;
}

function show(detail) {
  const freshness = document.getElementById("freshness");
  if (detail.time === 0) {
    freshness.textContent = "Waiting for the first sample";
    return;
  }
  const age = Date.now() - detail.time;
  freshness.className = age > STALE_MS ? "stale" : "";
  freshness.textContent = age > STALE_MS ? "The last sample is " + duration(age / 1000) + " old" : "Sampling; " + count(detail.alerts.length, "active alert");
  detail.slots.forEach(showSlot);
  showAlerts(detail.alerts);
  showOverview(detail, age > STALE_MS);
  showList("connectors", detail.connectors.map(connectorItem), "None configured.");
  const relays = detail.databases.filter(database => database.relay);
  document.getElementById("relays-section").hidden = relays.length === 0;
  showList("relays", relays.map(database => element("li", "", database.database + ": " + database.relay)), "None.");
  const holding = detail.databases.filter(database => database.other_wal_holders.length);
  document.getElementById("holders-section").hidden = holding.length === 0;
  showList("holders", holding.map(database =>
    element("li", "", database.database + ": " + database.other_wal_holders.join("; "))), "None.");
  const findings = detail.databases.flatMap(database => database.preflight.map(what => database.database + ": " + what));
  document.getElementById("settings-section").hidden = findings.length === 0;
  showList("settings", findings.map(what => element("li", "", what)), "None.");
}

async function load() {
  const wanted = range.value;
  try {
    const response = await fetch("api/detail" + wanted, { cache: "no-store" });
    if (!response.ok) throw new Error("HTTP " + response.status);
    const detail = await response.json();
    // The user may have chosen another range meanwhile.
    if (range.value === wanted) show(detail);
  } catch (failure) {
    const freshness = document.getElementById("freshness");
    freshness.className = "stale";
    freshness.textContent = "The monitor is unreachable. The data below may be stale.";
    showVerdict("UNKNOWN", "no current sample");
  }
}

async function refresh() {
  await load();
  setTimeout(refresh, REFRESH_MS);
}

/** Stored in the URL, so that it survives a reload and can be shared. */
function rememberRange() {
  history.replaceState(null, "", range.value ? "#" + range.value.slice(1) : location.pathname);
  load();
}

function restoreRange() {
  const value = location.hash.replace("#", "/");
  range.value = [...range.options].some(option => option.value === value) ? value : "";
}

range.addEventListener("change", rememberRange);
addEventListener("hashchange", () => { restoreRange(); load(); });
restoreRange();
refresh();
