"use strict";

/** Each read reaches the database or Kafka, so a list is reread only this often, or when its count changes. */
const REREAD_MS = 30000;
/** The monitor itself gives up after 20 s. */
const INSPECTION_MS = 25000;
const GROUP_STATES = {
  "passed": ["good", "has passed it"],
  "not-reached": ["middling", "has not reached it yet"],
  "no-offset": ["quiet", "has no offset in this topic"],
  "waiting": ["middling", "has stored it in its inbox, where it waits"],
  "parked": ["bad", "has parked it"],
};
const EVENT_TONES = { delivered: "good", lost: "bad", "dead-lettered": "bad" };

const LISTS = {
  holds: {
    count: row => row.holds,
    key: ({ aggregate: held }) => JSON.stringify([held.type, held.id, held.letter]),
    item: ({ aggregate: held, step }, key) => [
      heading(held.type + " " + held.id, count(held.waiting, "waiting event") + ", since " + time(held.since)),
      line("Held by dead letter ", eventLink(held.letter), " (" + held.reason + ")"),
      ...held.events.map(id => line("Waiting: ", eventLink(id))),
      ...held.waiting > held.events.length ? [element("p", "quiet", "and " + (held.waiting - held.events.length) + " more")] : [],
      ...letterStep(step, key)],
  },
  letters: {
    count: row => row.dead_letters,
    key: letter => letter.position,
    item: (letter, key) => [heading(eventLink(letter.id), letter.reason + ", " + time(letter.time)),
      element("p", "", letter.message), ...letterStep(letter.step, key)],
  },
  findings: {
    // The audit has other findings than missing events, so this list is read even at 0.
    count: row => row.audit_age_seconds === undefined && !row.missing ? 0 : 1 + (row.missing ?? 0),
    key: finding => finding.id,
    item: (finding, key, next) => [heading(eventLink(finding.id), finding.state + ", " + time(finding.time)),
      ...finding.command === next?.command ? [] : [commandBox(finding.command)]],
  },
};
let inspectable = false;
let inspected = { pipeline: undefined, lists: {} };

function line(...parts) {
  const made = element("p");
  made.append(...parts);
  return made;
}

function heading(title, note) {
  const name = element("strong");
  name.append(title);
  const made = element("div", "title");
  made.append(name, element("span", "quiet", note));
  return made;
}

/** The values that the operator has entered for dead letters, by the key of their item. */
const entered = new Map();

/** One word for a shell. */
function quoted(value) {
  return /^[\w./@:=-]+$/.test(value) ? value : "'" + value.replaceAll("'", "'\\''") + "'";
}

/** A step that corrects a column has no command until its value is entered, so that a copied command is always complete. */
function letterStep(step, key) {
  if (!step.column) return [element("p", "", step.advice), commandBox(step.command)];
  const value = entered.get(key) ?? "";
  const input = Object.assign(element("input"), { value, spellcheck: false, placeholder: step.example });
  const field = element("label", "field", "New " + step.column + " ");
  field.append(input);
  const corrected = commandBox(step.command + " --set " + quoted(step.column + "=" + value));
  corrected.hidden = value.trim() === "";
  const unchanged = step.otherwise ? [element("p", "", step.otherwise), commandBox(step.command)] : [];
  return [element("p", "", step.advice), field, corrected, ...unchanged];
}

function eventLink(id) {
  return id ? link("#" + new URLSearchParams({ pipeline: inspected.pipeline, event: id }), id) : "(no id)";
}

function authorization() {
  const token = sessionStorage.getItem("token");
  return token ? { Authorization: "Bearer " + token } : {};
}

/** Resolves to the result, or to `{ error }`. */
async function inspect(route, parameters) {
  if (!inspectable) return { error: "To list and find events here, set http.token in the monitor's configuration." };
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), INSPECTION_MS);
  try {
    const response = await fetch("api/pipeline/" + route + "?" + new URLSearchParams({ pipeline: inspected.pipeline, ...parameters }),
      { headers: authorization(), signal: timeout.signal });
    // The form is about to disappear, and would take the focus with it.
    if (response.status !== 401 && byId("token").contains(document.activeElement)) byId("event-id").focus({ preventScroll: true });
    byId("token").hidden = response.status !== 401;
    byId("token-wrong").hidden = !sessionStorage.getItem("token");
    return await response.json();
  } catch (failure) {
    return { error: timeout.signal.aborted ? "The monitor has not answered. Try again, or use outboxctl." : "The monitor is unreachable." };
  } finally {
    clearTimeout(timer);
  }
}

async function readList(name) {
  const state = inspected.lists[name];
  const start = state.starts.at(-1);
  state.readAt = Date.now();
  const page = await inspect(name, { start });
  if (inspected.lists[name] !== state || state.starts.at(-1) !== start) return;
  state.next = page.next;
  state.page = page;
  showItems(name);
}

function showItems(name) {
  const { page, starts, count } = inspected.lists[name];
  const items = (page.items ?? []).map((item, index) => {
    const made = element("li");
    made.dataset.key = [inspected.pipeline, name, LISTS[name].key(item)].join(" ");
    made.append(...LISTS[name].item(item, made.dataset.key, page.items[index + 1]));
    return made;
  });
  const section = byId(name);
  section.hidden = name === "findings" && !items.length && starts.length === 1 && (!page.error || count === 1);
  replaceChildren(section.querySelector("ul"), items.length ? items : [element("li", "quiet", page.error ?? "None on this page.")]);
  showPager(section.querySelector(".pager"), starts.length - 1, Boolean(page.next));
}

function turnList(name, step) {
  const state = inspected.lists[name];
  if (step < 0 && state.starts.length > 1) state.starts.pop();
  else if (step > 0 && state.next) state.starts.push(state.next);
  state.next = "";
  readList(name);
}

/** Shows the lists of the page's `subject`, and the lookup. Among several pipelines, the operator chooses where to look. */
function showInspection(detail, subject) {
  const hasOutbox = row => detail.slots.every(slot => slot.serves_outbox || !row.parts.includes(slotKey(slot)));
  const rows = (subject ? [subject] : detail.overview).filter(hasOutbox);
  const choice = byId("event-pipeline");
  replaceChildren(choice, rows.map(row => element("option", "", row.pipeline)));
  choice.hidden = rows.length < 2;
  byId("inspection").hidden = rows.length === 0;
  inspectable = detail.token_configured;
  if (rows.length) showLists(subject ?? { pipeline: choice.value });
}

function showLists(row) {
  if (inspected.pipeline !== row.pipeline) {
    inspected = { pipeline: row.pipeline, lists: {} };
    for (const name of Object.keys(LISTS)) byId(name).hidden = true;
  }
  for (const [name, list] of Object.entries(LISTS)) {
    const state = inspected.lists[name] ??= { starts: [""], readAt: 0 };
    const now = list.count(row);
    if (!now) {
      byId(name).hidden = true;
      delete inspected.lists[name];
    } else if (!document.hidden && Date.now() - state.readAt > (now === state.count ? REREAD_MS : REREAD_MS / 6)) {
      state.count = now;
      readList(name);
    }
  }
  const id = place().get("event") ?? "";
  if (inspected.event !== id) findEvent(id);
}

async function findEvent(id) {
  const asked = inspected;
  const result = byId("event");
  asked.event = id;
  if (id) byId("event-id").value = id;
  result.hidden = !id;
  if (!id) return;
  result.replaceChildren(element("p", "quiet", "Searching"));
  result.scrollIntoView({ block: "nearest" });
  const found = await inspect("event", { id });
  if (asked !== inspected || asked.event !== id) return;
  if (found.error) return result.replaceChildren(element("p", "middling", found.error));
  result.replaceChildren(
    line("Event " + id + " is ", element("span", "state " + (EVENT_TONES[found.status] ?? "middling"), found.status), ". " + found.explanation),
    ...found.rows.map(row => line(`Row in ${row.table}: aggregate ${row.type} ${row.key}`, row.created && ", created " + time(row.created))),
    ...found.records.map(record => line(record.reason ? `Dead letter (${record.reason})` : "Record",
      ` in ${record.topic}, partition ${record.partition}, offset ${record.offset}, ${time(record.timestamp)}`)),
    ...found.groups.map(({ group, state }) => line("Group " + group + " ", element("span", ...GROUP_STATES[state]))),
    ...found.notes.map(note => element("p", "quiet", note)),
    element("p", "quiet", "Looked up " + time(monitorTime()) + ". Press Find to look again."));
}

function startLists() {
  for (const name of Object.keys(LISTS)) {
    addPager(byId(name).querySelector(".pager"), step => turnList(name, step));
    byId(name).addEventListener("input", ({ target }) => {
      entered.set(target.closest("li").dataset.key, target.value);
      if (inspected.lists[name]?.page) showItems(name);
    });
  }
  byId("event-pipeline").addEventListener("change", ({ target }) => showLists({ pipeline: target.value }));
  byId("find").addEventListener("submit", event => {
    event.preventDefault();
    const id = byId("event-id").value.trim();
    remember("event", id);
    findEvent(id);
  });
  byId("token").addEventListener("submit", event => {
    event.preventDefault();
    useToken(byId("token-value").value);
    load();
  });
}

/** Keeps the token for this tab only, and rereads what was refused. */
function useToken(token) {
  sessionStorage.setItem("token", token.replace(/[^!-~]/g, ""));
  inspected = { pipeline: undefined, lists: {} };
}
