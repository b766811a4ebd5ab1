"use strict";

const HEALTH = {
  HEALTHY: ["good", "Healthy"],
  DEGRADED: ["middling", "Degraded"],
  FAILING: ["bad", "Failing"],
  UNKNOWN: ["middling", "Unknown"],
  RECOVERING: ["middling", "Recovering"],
  ALERTING: ["middling", "Healthy"],
  NOT_MONITORED: ["quiet", "Not monitored"],
};
const REFRESH_MS = 2000;
const STALE_MS = 30000;
const STATEMENT = /^(SELECT|ALTER|CHECKPOINT|ROLLBACK|UPDATE)\b.*;$/;
const COMMAND_GROUP = "(?:slot|audit|deadletters|holds|inbox|schema)";
const VALUE = /(?:'[^']*'(?:\\''[^']*')*|[\w./@-]*[\w/])/.source;
const REQUEST_MS = 10000;
const byId = id => document.getElementById(id);
const range = byId("range");
let selected;
let slotNames = [];
/** The monitor's clock when it last answered, and the time of that answer's sample. The browser's clock may be wrong. */
let answered;

function monitorTime() {
  return answered.now + performance.now() - answered.at;
}

/** A command within a sentence. It does not match if an unknown option could take the next word as its value. */
function commandPattern() {
  const options = "(?: --(?:connector|connector-config|slot|table|topics|dead-letter-topic) " + VALUE
    + "| --(?:watch|dry-run|missing|unverified|delete-offset)| --[a-z-]+(?=[.,;]|$))*";
  const named = slotNames.length ? `slot (?:recover|recreate)${options} (?:${slotNames.join("|")})|` : "";
  return new RegExp(`(outboxctl (?:${named}slot drop \\w+|${COMMAND_GROUP} [a-z]+|(?!${COMMAND_GROUP})[a-z]+)`
    + options + "(?![\\w/@-]|\\.\\w| --))");
}

function element(name, className, text) {
  const made = document.createElement(name);
  if (className) made.className = className;
  if (text === undefined) return made;
  // A state may break only after an underscore.
  if (className?.startsWith("state ")) made.append(...text.split(/(?<=_)/).flatMap(part => [part, element("wbr")]));
  else made.textContent = text;
  return made;
}

function link(target, text, className) {
  const made = element("a", className, text);
  made.href = target;
  return made;
}

/** A click selects the whole command, and a line breaks only between its words. */
function commandText(command) {
  const code = element("code");
  code.append(...command.split(/(\s+)/).map((word, index) => index % 2 ? word : element("span", "", word)));
  return code;
}

/** Empty without a clipboard, which is available only on HTTPS and localhost. */
function copyButton(command) {
  if (!navigator.clipboard) return [];
  const copy = element("button", "", "Copy");
  copy.dataset.copy = command;
  return [copy];
}

function commandBox(command) {
  const box = element("div", "command");
  box.append(commandText(command), ...copyButton(command));
  return box;
}

/** Only a step has commands. Other text can quote what a user or another program wrote. */
function paragraph(text, className) {
  if (className !== "step" && className !== "next") return element("p", className, text);
  const parts = text.split(commandPattern());
  const step = element("p", className);
  step.append(...parts.map((part, index) => index % 2 ? commandText(part) : part), ...parts.length === 3 ? copyButton(parts[1]) : []);
  return step;
}

/** Paragraphs, and one box for each run of SQL statements. */
function advice(text, className) {
  const blocks = [];
  for (const line of text.split("\n").filter(Boolean)) {
    const sql = STATEMENT.test(line);
    if (sql && blocks.at(-1)?.sql) blocks.at(-1).text += "\n" + line;
    else blocks.push({ sql, text: line });
  }
  return blocks.map(block => block.sql ? commandBox(block.text) : paragraph(block.text, className));
}

function time(value) {
  return new Date(value).toLocaleString([], { dateStyle: "medium", timeStyle: "long", hourCycle: "h23" });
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
  if (state === "RUNNING") return "good";
  return state === "UNKNOWN" ? "middling" : "bad";
}

/**
 * Makes the parent's children look like these, and changes only what differs. A selection, the focus, a pressed button and an open
 * disclosure therefore outlast a refresh. An element with `data-key` stands only for one with the same key.
 */
function replaceChildren(parent, children) {
  children.forEach((wanted, index) => {
    const rest = [...parent.childNodes].slice(index);
    const key = wanted.dataset?.key;
    const position = (key ? rest : rest.slice(0, 1)).findIndex(node => node.nodeName === wanted.nodeName && node.dataset?.key === key);
    if (position < 0) return parent.insertBefore(wanted, rest[0] ?? null);
    rest.slice(0, position).forEach(node => node.remove());
    update(rest[position], wanted);
  });
  [...parent.childNodes].slice(children.length).forEach(node => node.remove());
}

function update(node, wanted) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (node.data !== wanted.data) node.data = wanted.data;
    return;
  }
  for (const name of new Set([...node.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name);
    if (name === "open" || node.getAttribute(name) === value) continue;
    if (value === null) node.removeAttribute(name);
    else node.setAttribute(name, value);
  }
  replaceChildren(node, [...wanted.childNodes]);
}

function showList(id, items, nothing) {
  replaceChildren(byId(id), items.length ? items : [element("li", "quiet", nothing)]);
}

function runbook(name, className, text = name) {
  return link("docs/how-to/react-to-a-slot-alert.md#" + name.toLowerCase(), text, className);
}

/** The cause and the time left, unless they are the page's headline, then one step and the evidence. */
function incidentCard(incident, headlined) {
  const card = element("div", "group");
  card.dataset.key = incident.id;
  const age = incident.subject + ", for " + duration((monitorTime() - incident.since) / 1000);
  if (!headlined) card.append(heading(incident.headline ?? incident.alerts[0]?.summary ?? "Waiting for events to flow again", age));
  if (incident.alerts.length === 0) return card;
  const names = element("p", "names");
  if (incident.headline) {
    card.append(...advice("Next: " + incident.step, "step"), ...advice(incident.evidence), ...advice(incident.safety));
    card.append(line(runbook(incident.runbook, "", "Runbook"), element("span", "quiet", headlined ? " · " + age : "")));
  } else {
    card.append(...advice("The condition has ended, and the alert is about to resolve."));
  }
  const byName = new Map(incident.alerts.map(alert => [alert.name, alert]));
  names.append(...[...byName.values()].map(alert => runbook(alert.name, alert.clearing ? "quiet" : alert.severity === "page" ? "bad" : "middling")));
  const details = element("details");
  details.append(element("summary", "quiet", "Details"), names, ...incident.alerts.flatMap(alert => advice(alert.description)));
  card.append(details);
  return card;
}

/** Whether the incident is the reason for the verdict. An old warning must not name a new failure. */
function explainsVerdict(incident, detail) {
  const verdict = (selected ?? detail).verdict;
  const counts = alert => detail.conditions.some(each => each.name === alert.name && each.health === verdict);
  const stops = incident.concern === "DELIVERY" && (selected || verdict !== "FAILING" || incident.alerts[0]?.severity === "page");
  return incident.headline && verdict !== "HEALTHY" && (stops || incident.alerts.some(counts));
}

/** The step for a headline whose alert has yet to fire. */
function problemCard(problem) {
  const card = element("div", "group");
  card.append(...advice("Next: " + problem.fix, "step"), line(runbook(problem.code, "", "Runbook")));
  return card;
}

/** The headline's card comes first: that of the `lead` incident, or else that of the `problem`. */
function showIncidents(incidents, lead, problem, resolved) {
  const ordered = lead ? [lead, ...incidents.filter(incident => incident !== lead)] : incidents;
  const cards = ordered.slice(0, ROWS_PER_PAGE).map(incident => incidentCard(incident, incident === lead));
  if (incidents.length > cards.length) cards.push(element("p", "quiet", "and " + (incidents.length - cards.length) + " more; open a pipeline to see its alerts"));
  if (problem && !lead) cards.unshift(problemCard(problem));
  replaceChildren(byId("alerts"), cards);
  byId("alerts-section").hidden = cards.length === 0;
  byId("resolved-section").hidden = resolved.length === 0;
  replaceChildren(byId("resolved"), resolved.slice(0, 10).map(alert =>
    line(runbook(alert.name), " lasted " + duration((alert.until - alert.since) / 1000) + " and ended " + time(alert.until))));
}

function showVerdict(health, reason) {
  const verdict = byId("verdict");
  const text = HEALTH[health][1] + (reason ? ": " + reason : "");
  verdict.className = HEALTH[health][0];
  // Screen readers announce every change.
  if (verdict.textContent !== text) verdict.textContent = text;
}

/** For a verdict that no incident explains. */
function showHeadline(detail, rows, alerts) {
  if ((selected ?? detail).verdict === "HEALTHY" && detail.receiver_failures.length) return showVerdict("DEGRADED", "alerts are not delivered");
  if ((selected ?? detail).verdict === "HEALTHY" && alerts.length) {
    const open = alerts.filter(alert => !alert.clearing).length;
    return open ? showVerdict("ALERTING", count(open, "alert") + " to review") : showVerdict("RECOVERING", count(alerts.length, "alert") + " clearing");
  }
  const ofServer = detail.conditions.find(each => each.health === detail.verdict && each.labels.database && !each.labels.slot);
  if (!selected && ofServer) return showVerdict(detail.verdict, alerts.find(alert => alert.name === ofServer.name)?.summary ?? ofServer.summary);
  if (!selected) {
    const troubled = rows.filter(row => URGENCY.indexOf(row.own ?? row.verdict) < URGENCY.indexOf("HEALTHY")).length;
    return showVerdict(detail.verdict, troubled ? troubled + " of " + rows.length + (rows.length > detail.overview.length ? " slots" : " pipelines") : "");
  }
  const broken = detail.slots.find(slot => selected.parts.includes(slotKey(slot)) && slot.root_cause);
  if (broken && selected.verdict !== "HEALTHY") return showVerdict(selected.verdict, [broken.root_cause, broken.time_left].filter(Boolean).join(" "));
  const worst = selected.parts.flatMap(part => detail.pipelines[part]).find(stage => stage.health === selected.verdict);
  const cause = detail.wal.find(slot => selected.parts.includes(slotKey(slot)) && slot.state === worst?.brief)?.cause;
  if (cause && selected.verdict !== "HEALTHY") return showVerdict(selected.verdict, cause[0].toUpperCase() + cause.slice(1).replace(/\.?$/, "."));
  const reason = worst ? worst.name + " (" + worst.brief + ")" : detail.conditions.find(each => each.health === selected.verdict)?.summary;
  showVerdict(selected.verdict, selected.verdict === "HEALTHY" ? "" : reason);
}

/** The audit says nothing about the events that still wait. */
function stageLabel(stage) {
  if (stage.name !== "Audit" || selected.audit_age_seconds === undefined) return HEALTH[stage.health];
  if (stage.health === "NOT_MONITORED") return ["quiet", "Inconclusive"];
  const behind = stage.health === "HEALTHY" && selected.verdict !== "HEALTHY" && selected.waiting !== 0;
  return behind ? ["quiet", "Earlier events only"] : HEALTH[stage.health];
}

function showStages(detail) {
  replaceChildren(byId("pipelines"), selected.parts.flatMap(part => {
    const strip = element("ol", "stages");
    for (const stage of detail.pipelines[part]) {
      const [style, label] = stageLabel(stage);
      const item = element("li", style);
      item.title = stage.detail;
      item.append(element("strong", "", stage.name + ": " + label), element("p", "", stage.brief));
      strip.append(item);
    }
    return selected.parts.length > 1 ? [element("p", "quiet", part), strip] : [strip];
  }));
}

/** `isNew` tests whether the page has yet to quote an error. */
function connectorItem(connector, isNew) {
  const state = connector.tasks.some(task => task.state === "FAILED") ? "FAILED" : connector.state;
  const item = element("li");
  const title = element("div", "title");
  title.append(
    element("h3", "", connector.cluster + "/" + connector.connector),
    element("span", "state " + tone(state), state));
  item.append(title);
  if (connector.cause && isNew(connector.cause)) item.append(element("p", "", connector.cause));
  for (const task of connector.tasks) {
    const line = element("p");
    line.append("Task " + task.id + " ", element("span", "state " + tone(task.state), task.state));
    if (task.cause && isNew(task.cause)) line.append(": " + task.cause);
    item.append(line);
  }
  return item;
}

function showFreshness(className, text) {
  const freshness = byId("freshness");
  freshness.className = className;
  if (freshness.textContent !== text) freshness.textContent = text;
}

/** Runs on a timer too, because a monitor that hangs sends nothing. Returns whether the figures are stale. */
function showAge() {
  if (!answered) return false;
  const age = Math.max(0, monitorTime() - answered.sampled);
  byId("age").textContent = "The last sample is " + duration(age / 1000) + " old";
  if (age <= STALE_MS) return false;
  if (byId("freshness").className !== "stale") showFreshness("stale", "The data below is stale.");
  showVerdict("UNKNOWN", "no current sample");
  return true;
}

function show(detail) {
  if (detail.time === 0) return showFreshness("", "Waiting for the first sample");
  answered = { now: detail.now, at: performance.now(), sampled: detail.time };
  slotNames = detail.slots.map(slot => slot.slot).filter(name => /^\w+$/.test(name));
  detail.alerts = detail.alerts.filter(alert => !alert.repaired);
  const stale = showAge();
  if (!stale) showFreshness("", "Sampling; " + count(detail.alerts.length, "active alert"));
  const notices = [...detail.receiver_failures.flatMap(text => advice(text, "bad")), ...detail.notices.flatMap(text => advice(text))];
  replaceChildren(byId("notices"), notices);
  byId("notices").hidden = notices.length === 0;
  replaceChildren(byId("jobs"), detail.idle_jobs.flatMap(text => advice(text)));
  byId("jobs-section").hidden = detail.idle_jobs.length === 0;
  const rows = selectable(detail);
  selected = rows.length === 1 ? rows[0] : rows.find(row => row.pipeline === place().get("pipeline"));
  const narrowed = Boolean(selected) && rows.length > 1;
  byId("all").hidden = !narrowed;
  showWal(detail.wal.filter(slot => !narrowed || slot.pipeline === selected.pipeline), detail);
  const own = alert => !selected || alert.pipelines.includes(selected.pipeline);
  const incidents = detail.incidents
    .map(incident => ({ ...incident, alerts: detail.alerts.filter(alert => alert.incident === incident.id && own(alert)) }))
    .filter(incident => incident.alerts.length || own(incident) && incident.concern === "DELIVERY");
  // Beside slots that serve no outbox, the front page is still that of the only pipeline.
  const subject = selected ?? (detail.overview.length === 1 ? detail.overview[0] : undefined);
  const verdict = (selected ?? detail).verdict;
  const broken = !stale && verdict !== "HEALTHY" && subject?.verdict === verdict
    ? detail.slots.find(slot => subject.parts.includes(slotKey(slot)) && slot.problem) : undefined;
  const lead = stale ? undefined : incidents.find(incident => incident.alerts.length && explainsVerdict(incident, detail))
    ?? (broken && incidents.find(incident => incident.cause === broken.problem.problem));
  if (lead) showVerdict(verdict, lead.headline);
  else if (broken) showVerdict(verdict, [broken.problem.problem, broken.time_left].filter(Boolean).join(" "));
  else if (!stale) showHeadline(detail, rows, detail.alerts.filter(own));
  showOverview(detail.overview, selected);
  showIncidents(incidents, lead, broken?.problem, selected ? detail.resolved.filter(own) : []);
  showInspection(detail, subject);
  document.querySelectorAll(".pipeline").forEach(part => part.hidden = !selected);
  if (selected) showPipeline(detail, incidents);
}

function showPipeline(detail, incidents) {
  const slots = detail.slots.filter(slot => selected.parts.includes(slotKey(slot)));
  const carded = slot => incidents.some(incident => incident.headline && incident.cause === slot.root_cause);
  const recovers = slot => ["MISSING", "LOST", "OFFSET_GAP"].includes(slot.state);
  const explained = slot => carded(slot) && (slot.quotes_error || recovers(slot));
  const plain = slots.some(slot => !slot.serves_outbox);
  byId("connectors-section").hidden = plain && !slots[0].connector;
  showStages(detail);
  document.querySelectorAll("article").forEach(card => selected.parts.includes(card.dataset.key) || removeCard(card));
  slots.forEach(slot => showSlot(slot, explained(slot)));
  showList("connectors", detail.connectors.flatMap(connector => slots
    .filter(slot => slot.connector === connector.cluster + "/" + connector.connector)
    .map(slot => connectorItem(connector, error => !explained(slot) && !slot.cause.includes(error)))), "None configured.");
  const database = detail.databases.find(each => each.database === (slots[0]?.database ?? selected.pipeline));
  const notes = { relays: database.relay ? [database.relay] : [], holders: database.other_wal_holders, settings: database.preflight };
  for (const [id, texts] of Object.entries(notes)) {
    byId(id + "-section").hidden = texts.length === 0;
    showList(id, texts.map(text => element("li", "", text)), "None.");
  }
}

/** Asks for the charts of one pipeline only. */
function detailUrl() {
  return "api/detail" + range.value + "?" + new URLSearchParams({ pipeline: selected?.pipeline ?? "" });
}

async function load() {
  const wanted = detailUrl();
  try {
    const response = await fetch(wanted, { cache: "no-store", headers: authorization(), signal: AbortSignal.timeout(REQUEST_MS) });
    if (!response.ok) throw new Error("HTTP " + response.status);
    const detail = await response.json();
    // The user may have chosen another range or pipeline meanwhile.
    if (detailUrl() !== wanted) return;
    show(detail);
    if (detailUrl() !== wanted) await load();
  } catch (failure) {
    showFreshness("stale", "The monitor is unreachable. The data below may be stale.");
    showVerdict("UNKNOWN", "no current sample");
  }
}

async function refresh() {
  await load();
  setTimeout(refresh, REFRESH_MS);
}

/** The pipeline, event and range are in the URL's fragment, so that they survive a reload and can be shared. */
function place() {
  return new URLSearchParams(location.hash.slice(1).replace(/^(24h|7d)$/, "range=$1"));
}

function remember(name, value) {
  const parameters = place();
  if (value) parameters.set(name, value);
  else parameters.delete(name);
  history.replaceState(null, "", String(parameters) ? "#" + parameters : location.pathname);
}

function restore() {
  // A link can carry the token, which must not stay in the address bar.
  const [carried, token] = /[#&]token=(.*?)(?=&(?:pipeline|event|range)=|$)/.exec(location.hash) ?? [];
  if (carried) {
    useToken(new URLSearchParams("token=" + token.replace(/[&+]/g, encodeURIComponent)).get("token"));
    const rest = location.hash.replace(carried, "").replace(/^[#&]/, "");
    history.replaceState(null, "", rest ? "#" + rest : location.pathname);
  }
  const value = "/" + place().get("range");
  range.value = [...range.options].some(option => option.value === value) ? value : "";
}

range.addEventListener("change", () => { remember("range", range.value.slice(1)); load(); });
addEventListener("hashchange", () => { restore(); load(); });
addEventListener("click", ({ target }) => target.dataset.copy
  && navigator.clipboard.writeText(target.dataset.copy).then(() => target.textContent = "Copied"));
addPager(byId("overview-pager"), step => { overviewPage += step; load(); });
addPager(byId("wal-pager"), step => { walPage += step; load(); });
setInterval(showAge, 1000);
startLists();
restore();
refresh();
