"use strict";

const WAL_ROWS_PER_PAGE = 10;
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

function retainedCell(slot) {
  if (!slot.type || slot.state.toUpperCase() === "LOST") return titledCell("Retained WAL", "retained", "–");
  const limit = walLimit(slot);
  if (limit === Infinity) return titledCell("Retained WAL", "retained", bytes(slot.retained_bytes) + ", no limit");
  const meter = Object.assign(element("meter"), { max: limit, low: limit / 3, high: limit * 2 / 3, optimum: 0, value: slot.retained_bytes });
  meter.setAttribute("aria-label", "Share of the limit");
  return titledCell("Retained WAL", "retained", bytes(slot.retained_bytes) + " of " + bytes(limit), meter);
}

function walRow(slot, qualified, watched) {
  const label = qualified ? slotKey(slot) : slot.slot;
  const name = element("th");
  name.scope = "row";
  const linked = slot.pipeline && slot.pipeline !== selected?.pipeline;
  name.append(linked ? link("#" + new URLSearchParams({ pipeline: slot.pipeline }), label) : label, " ", element("small", "quiet", slot.type));
  const row = element("tr");
  row.append(name,
    element("td", "state " + (slot.state === "OK" ? "good" : HEALTH[slot.health][0]), slot.state),
    retainedCell(slot),
    titledCell("Time left", slot.eta_seconds !== null && slot.eta_seconds < 3600 ? "state bad" : "", slot.eta_seconds === null ? "–" : duration(slot.eta_seconds)),
    element("td", "why", watched?.quotes_error ? watched.root_cause : slot.cause));
  return row;
}

/** Shows a page of the slots, which arrive with the worst first. */
function showWal(slots, qualified, watched) {
  const pages = Math.ceil(slots.length / WAL_ROWS_PER_PAGE);
  walPage = Math.max(0, Math.min(walPage, pages - 1));
  const first = walPage * WAL_ROWS_PER_PAGE;
  byId("wal-section").hidden = slots.length === 0;
  replaceChildren(document.querySelector("#wal tbody"), slots.slice(first, first + WAL_ROWS_PER_PAGE).map(slot => walRow(slot, qualified, watched.find(each => slotKey(each) === slotKey(slot)))));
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
