"use strict";

const ROWS_PER_PAGE = 20;
const URGENCY = ["FAILING", "DEGRADED", "UNKNOWN", "HEALTHY", "NOT_MONITORED"];
const COLUMNS = {
  "Delivery lag": row => row.lag_seconds === undefined ? "–" : lag(row),
  "Events written": row => row.rate === undefined ? "–" : row.rate.toLocaleString([], { maximumFractionDigits: 1 }) + "/s",
  "Undelivered": undelivered,
  "Dead letters": row => row.dead_letters?.toLocaleString() ?? "–",
  "Holds": row => row.holds?.toLocaleString() ?? "–",
  "Audited until": row => row.missing ? row.missing.toLocaleString() + " missing"
    : row.audit_age_seconds === undefined ? "not audited" : duration(row.audit_age_seconds) + " ago",
};
let overviewPage = 0;

/** A lower bound of a few seconds only tells how long the monitor has been sampling. */
function lag(figures) {
  if (!figures.lag_at_least) return duration(figures.lag_seconds);
  return figures.lag_seconds < 60 ? "unknown" : "at least " + duration(figures.lag_seconds);
}

/** The events that wait in the slot are estimated. Dead letters and the events that they hold are counted. */
function undelivered(row) {
  const stuck = (row.dead_letters ?? 0) + (row.held_events ?? 0);
  if (row.waiting === undefined) return stuck ? "at least " + stuck.toLocaleString() : "–";
  return (row.waiting ? "about " : "") + (row.waiting + stuck).toLocaleString();
}

function overviewRow(row, linked) {
  const line = element("tr");
  const name = element("th");
  name.scope = "row";
  name.append(linked ? link("#" + new URLSearchParams({ pipeline: row.pipeline }), row.pipeline) : row.pipeline);
  if (row.reason) name.append(element("small", "reason", row.reason));
  line.append(name, element("td", "state " + HEALTH[row.verdict][0], HEALTH[row.verdict][1]));
  for (const [title, value] of Object.entries(COLUMNS)) {
    const cell = element("td", "", value(row));
    cell.dataset.title = title;
    line.append(cell);
  }
  return line;
}

/** Shows the selected pipeline, or else a page of all, the worst first. */
function showOverview(rows, selected) {
  const sorted = selected ? [selected] : [...rows].sort((a, b) =>
    URGENCY.indexOf(a.verdict) - URGENCY.indexOf(b.verdict) || a.pipeline.localeCompare(b.pipeline, [], { numeric: true }));
  const pages = Math.ceil(sorted.length / ROWS_PER_PAGE);
  overviewPage = Math.max(0, Math.min(overviewPage, pages - 1));
  const first = overviewPage * ROWS_PER_PAGE;
  replaceChildren(document.querySelector("#overview tbody"),
    sorted.slice(first, first + ROWS_PER_PAGE).map(row => overviewRow(row, !selected)));
  showPager(byId("overview-pager"), overviewPage, overviewPage + 1 < pages);
  byId("pipelines-section").hidden = selected ? !rows.includes(selected) : rows.length === 0;
}

function showPager(pager, page, more) {
  pager.hidden = page === 0 && !more;
  pager.querySelector(".previous").disabled = page === 0;
  pager.querySelector(".following").disabled = !more;
  pager.querySelector("span").textContent = "Page " + (page + 1);
}

/** Fills an empty pager. `turn` takes -1 or 1. */
function addPager(pager, turn) {
  const previous = element("button", "previous", "Previous");
  const following = element("button", "following", "Next");
  previous.addEventListener("click", () => turn(-1));
  following.addEventListener("click", () => turn(1));
  pager.append(previous, element("span", "quiet"), following);
}
