"use strict";

const WAL_ROWS_PER_PAGE = 10;
const WAL_ALERT = /^Outbox(DiskFull|SlotLost(Soon|InHours)|SlotUnreserved|Retained)/;
let walPage = 0;

function titledCell(title, className, ...content) {
  const cell = element("td", className);
  cell.dataset.title = title;
  cell.append(...content);
  return cell;
}

/** The smaller of max_slot_wal_keep_size and the disk's space; Infinity if neither is known. */
function walLimit(slot) {
  const reachable = slot.headroom_bytes ? slot.retained_bytes + slot.headroom_bytes : Infinity;
  return Math.min(slot.limit_bytes ?? Infinity, reachable);
}

/** The colour of the worst alert about the slot's WAL; empty if there is none. */
function walTone(slot, alerts) {
  const about = [slot.database + " " + slot.slot, ...slot.eta_seconds === null ? [] : [slot.database]];
  const firing = alerts.filter(alert => !alert.clearing && WAL_ALERT.test(alert.name) && about.includes(alert.about));
  if (firing.length === 0) return "";
  return firing.some(alert => alert.severity === "page") ? "bad" : "middling";
}

/** Names the limit by its configured size. The meter also allows for the disk's other files, and so can be fuller. */
function retainedCell(slot, tone, disk) {
  if (!slot.type || slot.state.toUpperCase() === "LOST") return titledCell("Retained WAL", "retained", "–");
  const limit = walLimit(slot);
  if (limit === Infinity) return titledCell("Retained WAL", "retained", bytes(slot.retained_bytes) + ", no limit");
  const size = disk < (slot.limit_bytes ?? Infinity) ? bytes(disk) + " disk" : bytes(slot.limit_bytes ?? limit) + " limit";
  const meter = Object.assign(element("meter", tone), { max: limit, value: slot.retained_bytes });
  meter.setAttribute("aria-label", "Share of the limit");
  return titledCell("Retained WAL", "retained", bytes(slot.retained_bytes) + " of the " + size, meter);
}

function walRow(slot, detail) {
  const watched = detail.slots.find(each => slotKey(each) === slotKey(slot));
  const tone = walTone(slot, detail.alerts);
  const label = detail.databases.length > 1 ? slotKey(slot) : slot.slot;
  const name = element("th");
  name.scope = "row";
  const linked = slot.pipeline && slot.pipeline !== selected?.pipeline;
  name.append(linked ? link("#" + new URLSearchParams({ pipeline: slot.pipeline }), label) : label, " ", element("small", "quiet", slot.type));
  const row = element("tr");
  row.dataset.key = slotKey(slot);
  row.append(name,
    element("td", "state " + (slot.state === "OK" ? "good" : HEALTH[slot.health][0]), slot.state),
    retainedCell(slot, tone, detail.databases.find(each => each.database === slot.database).disk_bytes),
    titledCell("Time left", slot.eta_seconds !== null && tone ? "state " + tone : "", slot.eta_seconds === null ? "–" : duration(slot.eta_seconds)),
    element("td", "why", watched?.quotes_error ? watched.root_cause : slot.cause));
  return row;
}

/** Shows a page of the slots, which arrive with the worst first. */
function showWal(slots, detail) {
  const pages = Math.ceil(slots.length / WAL_ROWS_PER_PAGE);
  walPage = Math.max(0, Math.min(walPage, pages - 1));
  const first = walPage * WAL_ROWS_PER_PAGE;
  byId("wal-section").hidden = slots.length === 0;
  replaceChildren(document.querySelector("#wal tbody"), slots.slice(first, first + WAL_ROWS_PER_PAGE).map(slot => walRow(slot, detail)));
  showPager(byId("wal-pager"), walPage, walPage + 1 < pages);
}

/** What the page can show in detail: each pipeline, and each watched slot that belongs to none. */
function selectable(detail) {
  const others = detail.wal.filter(slot => slot.pipeline && !detail.overview.some(row => row.pipeline === slot.pipeline));
  return [...detail.overview, ...others.map(slot => {
    const conditions = detail.conditions.filter(({ labels }) => labels.database === slot.database && (labels.slot ?? slot.slot) === slot.slot);
    const verdict = URGENCY.find(health => health === slot.health || conditions.some(each => each.health === health));
    // A fault of the whole server does not count against each of its slots.
    const own = conditions.some(each => each.labels.slot) ? verdict : slot.health;
    return { pipeline: slot.pipeline, parts: [slot.pipeline], verdict, own };
  })];
}
